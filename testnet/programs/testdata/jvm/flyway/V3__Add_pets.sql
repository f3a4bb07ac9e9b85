alter table person add primary key (id);
create type species as enum ('cat', 'dog');
create sequence tickets;
create table pet (id serial primary key, owner int references person, kind species);
create index on pet (owner);
insert into pet (owner, kind) values (1, 'cat');
create function twice(n int) returns int language sql return n * 2;
create materialized view pets as select owner, count(*) from pet group by owner;
