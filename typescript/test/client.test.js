import { testClient } from "./support/client.js";

testClient(4, false);
testClient(4, true);
