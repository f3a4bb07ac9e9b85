do $$ begin
  if not exists (select 1 from information_schema.columns
      where table_schema = current_schema() and table_name = 'person' and column_name = 'updated_at') then
    alter table person add column updated_at timestamptz;
  end if;
end $$;
create table audit (id serial primary key, op text, old_row jsonb, new_row jsonb);

create function set_updated_at() returns trigger language plpgsql as $$
begin
  new.updated_at = now();
  return new;
end $$;
create trigger set_updated_at before update on person
  for each row execute function set_updated_at();

create function audit() returns trigger language plpgsql as $$
begin
  insert into audit (op, old_row, new_row) values (tg_op, to_jsonb(old), to_jsonb(new));
  return null;
end $$;
create trigger audit after insert or update or delete on person
  for each row execute function audit();

create procedure rename_person(who int, new_name text) language sql
  as 'update person set name = new_name where id = who';
call rename_person(2, 'Dr. Foo');
