import { testClient } from "./support/client.js";
import { LATEST_PROTOCOL } from "./support/node.js";

testClient(LATEST_PROTOCOL, false);
testClient(LATEST_PROTOCOL, true);
