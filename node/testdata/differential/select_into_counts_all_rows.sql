DO $$ DECLARE n int; BEGIN SELECT g INTO n FROM generate_series(5, 7) g; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE 'note %', n; END $$
