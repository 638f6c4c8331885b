import assert from "node:assert/strict";
import { test } from "node:test";
import { parentProcess, waitScript } from "./parent.ts";

test("reads the parent's process ID, or Jupyter's handles on Windows", () => {
  assert.deepEqual(parentProcess({ JPY_PARENT_PID: String(process.ppid) }, "linux"), {
    pid: process.ppid,
    direct: true,
  });
  const kernel = process.pid;
  const jupyter = { JPY_PARENT_PID: "1234", JPY_INTERRUPT_EVENT: "5678" };
  assert.deepEqual(parentProcess(jupyter, "win32"), { handle: "1234", interruptEvent: "5678", kernel });
  assert.deepEqual(parentProcess({ JPY_PARENT_PID: "1234" }, "win32"), {
    handle: "1234",
    interruptEvent: undefined,
    kernel,
  });
  assert.deepEqual(
    parentProcess({ ...jupyter, PROTOLAB_PARENT_PID: "99" }, "win32"),
    { pid: 99, direct: false },
    "Protolab's own client passes a process ID on every platform",
  );
  for (const given of [undefined, "", "1", "0", "x", "1; exit"])
    assert.equal(parentProcess({ JPY_PARENT_PID: given }, "win32"), undefined, given);
});

test("the Windows script waits on the kernel, its parent, and the interrupt event, in that order", () => {
  const script = waitScript({ handle: "1234", interruptEvent: "5678", kernel: 42 });
  assert.match(script, /GetProcessById\(42\)\.Handle/);
  assert.match(script, /@\(\$kernel, \[IntPtr\]\[long\]1234, \[IntPtr\]\[long\]5678\)/);
  assert.doesNotMatch(waitScript({ handle: "1234", interruptEvent: undefined, kernel: 42 }), /5678/);
});
