create or replace view people as select name from person;
