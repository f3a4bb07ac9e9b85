import { testClient } from "../support/client.js";

testClient(2, false);
testClient(2, true);
testClient(3, true);
