CREATE TABLE parent (k numeric PRIMARY KEY, v int)
CREATE TABLE follows (k numeric REFERENCES parent ON UPDATE CASCADE)
CREATE TABLE stays (k numeric REFERENCES parent)
INSERT INTO parent VALUES (1.50, 1)
INSERT INTO follows VALUES (1.5)
INSERT INTO stays VALUES (1.5)
UPDATE parent SET v = 2
UPDATE parent SET k = 1.500
SELECT k::text FROM follows
