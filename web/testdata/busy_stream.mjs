// Simulates watching, for an hour, a stream that receives more rows than the page displays.
import { Live } from "../lib/rows.js";

const relation = { kind: "stream", key: [], columns: [], next: 0 };
const live = new Live({ relation });
const now = Date.now();
for (let second = 0; second < 3600; second++) {
  Date.now = () => now + 1000 * second;
  relation.next += 1000;
  await live.changed(relation, second);
  live.height = second;
}
console.log(`${live.marks.size} rows are marked`);
