package execute_test

import (
	"fmt"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

// signChange signs a typed change of a table with two integer columns, from a new producer.
func signChange(x *abcisim.Script, table string, ops []row.Op, rows ...[2]int32) []byte {
	var vals [][]value.Datum
	for _, r := range rows {
		vals = append(vals, []value.Datum{value.NewInt4(r[0]), value.NewInt4(r[1])})
	}
	cols := batch.FromRows([]value.Type{value.Of(value.Int4), value.Of(value.Int4)}, vals, nil).Cols
	payload := row.EncodeChanges(ops, cols, len(rows))
	return x.Sign([]*weirv1.Operation{tx.ChangeOp(tx.Spec{
		Relation: x.RelationID(table), SchemaVersion: 1, Writer: fmt.Sprint("w", x.NextNonce()),
		FirstSeq: 1, Rows: uint32(len(rows)), Payload: payload,
	})}, payload)
}

func TestTypedChangesFireTriggers(t *testing.T) {
	x := abcisim.NewScript(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, v int);
		CREATE TABLE child (id int PRIMARY KEY REFERENCES t ON DELETE CASCADE, v int);
		INSERT INTO t VALUES (1, 1), (2, 2); INSERT INTO child VALUES (2, 0);
		CREATE STREAM log (what text);
		CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO log VALUES (concat_ws(' ', TG_TABLE_NAME, TG_WHEN, TG_OP, OLD.v, NEW.v));
			IF TG_OP = 'DELETE' OR TG_LEVEL = 'STATEMENT' THEN RETURN OLD; END IF;
			IF NEW.v < 0 THEN RETURN NULL; END IF;
			NEW.v := NEW.v + 1; RETURN NEW;
		END $$;
		CREATE TRIGGER a BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION log();
		CREATE TRIGGER b AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION log();
		CREATE TRIGGER c AFTER INSERT ON t EXECUTE FUNCTION log();
		CREATE TRIGGER d AFTER DELETE ON child FOR EACH ROW EXECUTE FUNCTION log()`)
	ops := []row.Op{row.OpUpsert, row.OpInsert, row.OpDelete, row.OpUpsert}
	x.Block([][]byte{signChange(x, "t", ops,
		[2]int32{1, 10}, [2]int32{3, -1}, [2]int32{2, 0}, [2]int32{4, 40})})
	expectText(t, x.Query("SELECT array_agg(v ORDER BY id) FROM t"), "{12,41}")
	expectText(t, x.Query("SELECT string_agg(what, ', ' ORDER BY weir_offset) FROM log"),
		"t BEFORE INSERT 10, t BEFORE UPDATE 1 11, t BEFORE INSERT -1, t BEFORE DELETE 2, "+
			"t BEFORE INSERT 40, t AFTER UPDATE 1 12, t AFTER INSERT, child AFTER DELETE 0")
}

// Each change of a block must see views that reflect the earlier ones, and get random values of its
// own, although it has no statement.
func TestTriggersOfTypedChangesInOneBlock(t *testing.T) {
	x := abcisim.NewScript(t, "block_work=65536", "batch_rows=512")
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE u (id uuid PRIMARY KEY);
		CREATE MATERIALIZED VIEW c AS SELECT count(*) AS n FROM t;
		CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO u VALUES (gen_random_uuid());
			WHILE NEW.v < 0 LOOP END LOOP;
			NEW.v := (SELECT n FROM c); RETURN NEW;
		END $$;
		CREATE TRIGGER f BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()`)
	var txs [][]byte
	for _, r := range [][2]int32{{1, 0}, {2, 0}, {3, 0}, {4, -1}, {5, 0}} {
		txs = append(txs, signChange(x, "t", []row.Op{row.OpInsert}, r))
	}
	x.Block(txs)
	expectText(t, x.Query("SELECT array_agg(v ORDER BY id) FROM t"), "{0,1,2}")
	for _, res := range x.LastBlock.Txs[3:] { // the endless loop has emptied the pool
		if res.Rejected == nil || res.Rejected.SQLState != tx.StateCrowded {
			t.Errorf("got %v, want 53000", res.Rejected)
		}
	}
	x.Block([][]byte{signChange(x, "t", []row.Op{row.OpInsert}, [2]int32{4, -1})})
	expectText(t, fmt.Sprint(x.LastBlock.Txs[0].Rejected), "54000")
}
