/** Tests the kernel with Jupyter's own Python client, if it is installed (Debian: python3-jupyter-client). */
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { codePath } from "../../files/package-paths.ts";
import { installKernel } from "./spec.ts";

// Also try the system Python, which has Debian's package even if another Python comes first on the PATH.
const python = ["python3", "/usr/bin/python3"].find(
  (path) => spawnSync(path, ["-c", "import jupyter_client"], { stdio: "ignore" }).status === 0,
);
const folder = mkdtempSync(join(tmpdir(), "protolab-jupyter-"));
after(() => rmSync(folder, { recursive: true, force: true }));

test("runs, interrupts, completes, and restarts under Jupyter's client", {
  skip: python === undefined ? "no jupyter_client here: apt-get install -y python3-jupyter-client" : false,
  timeout: 300_000,
}, async () => {
  installKernel({ folder: join(folder, "kernels", "protolab") });
  const script = codePath("lib/notebook/fixtures/jupyter-client.py");
  const { stdout } = await promisify(execFile)(python!, [script, "tcp"], {
    cwd: folder,
    env: { ...process.env, JUPYTER_DATA_DIR: folder, JUPYTER_RUNTIME_DIR: folder, IPYTHONDIR: folder },
  });
  assert.deepEqual(JSON.parse(stdout), {
    run: ["ok", "5"],
    stop: ["Interrupted", "in\n"],
    after: ["ok", "6"],
    complete: "nodes",
    history: ["console.log('in'); await 0; for (;;) {}", "nodes + 1"],
    beating: true,
    restarted: ["ok", "objectundefined"],
    alive: false,
  });
});
