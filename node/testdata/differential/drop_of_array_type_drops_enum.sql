CREATE TYPE e AS ENUM ('a')
ALTER TYPE e RENAME VALUE 'a' TO 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx'
DROP TYPE e[]
DROP TYPE IF EXISTS nowhere.e
DROP TYPE e, e
