import { testClient } from "../support/client.js";

// The oldest version that takes writes.
testClient(4, false);
testClient(4, true);
