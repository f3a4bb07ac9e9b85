import { testClient } from "./support/client.js";

testClient(3, false);
testClient(3, true);
