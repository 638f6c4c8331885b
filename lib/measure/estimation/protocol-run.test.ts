import assert from "node:assert/strict";
import { test } from "node:test";
import { EngineError } from "../../core/errors.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { valueIn } from "../../runs/task.ts";
import { errorAtPoint } from "../planning/point-function.ts";
import { outcomeOfTask, type SystemTask } from "./protocol-run.ts";

test("an error of the engine keeps its class in a run of a user's protocol, so that no search continues", () => {
  defineProtocol({ name: "audited", boot: () => ({}), request(): void {}, messages: {} });
  const task = { system: { protocol: "audited" } } as SystemTask;
  const thrownBy = (error: Error) => (): unknown =>
    valueIn(
      outcomeOfTask(task, () => {
        throw error;
      }),
    );
  const broken = new EngineError("audited: an audit must hold");
  assert.throws(thrownBy(broken), { name: "EngineError", message: broken.message });
  assert.throws(thrownBy(new TypeError("no")), { name: "DomainError" });
  assert.equal(errorAtPoint("workload", {}, broken).name, "EngineError");
});
