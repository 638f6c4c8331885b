/** Runs at the start of every test process. */
import { writeFileSync } from "node:fs";
import { beforeEach } from "node:test";
import { setImmediate } from "node:timers/promises";

// Lets the runner kill this process after a timeout.
writeFileSync(`${process.argv[1]}.pid`, `${process.pid}`);

// Let the start of each test reach the runner. Otherwise, it could not name a test that blocks the thread.
beforeEach(async () => {
  await setImmediate();
});

// Study files that tests write must use this process's copy of the library. See `study-file.ts`.
Reflect.set(globalThis, Symbol.for("protolab.library"), () => import("../../lib/index.ts"));
