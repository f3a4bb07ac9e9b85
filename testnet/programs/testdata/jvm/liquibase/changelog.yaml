databaseChangeLog:
  - changeSet:
      id: 1
      author: ann
      changes:
        - createTable:
            tableName: person
            remarks: People
            columns:
              - column: {name: id, type: int, autoIncrement: true, constraints: {primaryKey: true}}
              - column: {name: name, type: varchar(50), constraints: {nullable: false}}
              - column: {name: active, type: boolean, defaultValueBoolean: true}
              - column: {name: joined, type: datetime, defaultValueComputed: now()}
        - createTable:
            tableName: company
            columns:
              - column: {name: id, type: bigint, constraints: {primaryKey: true}}
              - column: {name: name, type: varchar(50), defaultValue: none, constraints: {unique: true}}
              - column: {name: capital, type: "decimal(12,2)"}
        - insert:
            tableName: person
            columns:
              - column: {name: name, value: Ann}
  - changeSet:
      id: 2
      author: ann
      preConditions:
        - tableExists: {tableName: person}
        - not:
            - columnExists: {tableName: person, columnName: company}
      changes:
        - addColumn:
            tableName: person
            columns:
              - column: {name: company, type: bigint}
        - addForeignKeyConstraint:
            constraintName: person_company
            baseTableName: person
            baseColumnNames: company
            referencedTableName: company
            referencedColumnNames: id
            onDelete: CASCADE
        - createIndex:
            indexName: person_name
            tableName: person
            columns:
              - column: {name: name}
        - createSequence: {sequenceName: tickets, startValue: 100}
        - createView: {viewName: names, selectQuery: SELECT name FROM person}
  - changeSet:
      id: 3
      author: ann
      changes:
        - addColumn:
            tableName: person
            columns:
              - column: {name: updated_at, type: timestamptz}
        - createTable:
            tableName: audit
            columns:
              - column: {name: op, type: text}
              - column: {name: name, type: text}
        - createProcedure:
            procedureText: |
              CREATE FUNCTION set_updated_at() RETURNS trigger LANGUAGE plpgsql AS $$
              BEGIN
                NEW.updated_at := now();
                RETURN NEW;
              END $$
        - createProcedure:
            procedureText: |
              CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$
              BEGIN
                INSERT INTO audit VALUES (TG_OP, coalesce(NEW.name, OLD.name));
                RETURN NULL;
              END $$
        - sql: |
            CREATE TRIGGER set_updated_at BEFORE UPDATE ON person
              FOR EACH ROW EXECUTE FUNCTION set_updated_at();
            CREATE TRIGGER audit AFTER INSERT OR UPDATE OR DELETE ON person
              FOR EACH ROW EXECUTE FUNCTION audit();
            UPDATE person SET name = 'Anne'
      rollback: |
        DROP FUNCTION set_updated_at, audit CASCADE;
        DROP TABLE audit;
        ALTER TABLE person DROP COLUMN updated_at
