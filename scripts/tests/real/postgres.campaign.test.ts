/** Gives the same postgresql.conf to a real primary and standby and to Protolab, and compares their commits. */
import assert from "node:assert/strict";
import { type ChildProcess, execFile } from "node:child_process";
import { once } from "node:events";
import { chownSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import {
  assertNear,
  failures,
  freePorts,
  HOST,
  program,
  Sandbox,
  simulateFailovers,
  simulateRequests,
  stop,
} from "./programs.fixture.ts";

const postgres = program(
  "postgres",
  "postgresql",
  [15, 16, 17].map((version) => `/usr/lib/postgresql/${version}/bin`),
);

const RTT = 0.2;
/** Tolerance for the fastest of ten commits, in seconds. It is less than half of the round trip. */
const COMMIT = [0.01, 0.09] as const;
/** A commit that takes this many seconds counts as blocked. */
const BLOCKED = 5;
/** PostgreSQL refuses to run as root. */
const NOBODY = 65534;
const USER = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};

/** Forwards a port, and delays each direction by half of the round trip. */
async function delayedLink(t: TestContext, from: number, to: number): Promise<void> {
  const forward = (source: Socket, sink: Socket): void => {
    source.setNoDelay().on("data", (data) => setTimeout(() => sink.write(data), 500 * RTT));
    source.on("error", () => {}).on("close", () => sink.destroy());
  };
  const server = createServer((near) => {
    const far = connect(to, HOST);
    forward(near, far);
    forward(far, near);
  });
  t.after(() => server.close());
  await once(server.listen(from, HOST), "listening");
}

test(
  "PostgreSQL waits for a standby only if one is named, and never promotes one",
  postgres.options,
  async (t) => {
    const box = new Sandbox(t);
    if (USER.uid !== undefined) chownSync(box.folder, NOBODY, NOBODY);
    const [port, linkPort, standbyPort] = await freePorts(3);
    const tool = async (name: string, args: readonly string[], seconds = 90): Promise<string> =>
      (
        await promisify(execFile)(join(dirname(postgres.path), name), args, {
          cwd: box.folder,
          env: { LC_ALL: "C" },
          timeout: 1000 * seconds,
          ...USER,
        })
      ).stdout;
    const login = (at: number): string[] => ["-h", HOST, "-p", String(at), "-U", "test"];
    const sql = (at: number, commands: readonly string[], seconds?: number): Promise<string> =>
      tool(
        "psql",
        [...login(at), "-XAtq", "-d", "postgres", ...commands.flatMap((command) => ["-c", command])],
        seconds,
      );
    const insert = "insert into t values (1)";
    const config = box.write(
      "postgresql.conf",
      `listen_addresses = '${HOST}'\nunix_socket_directories = ''\nshared_buffers = 8MB\ninclude_if_exists 'site.conf'\n`,
    );
    const start = (name: string, at: number, ...more: string[]): ChildProcess => {
      const flags = [`config_file=${config}`, ...more].flatMap((one) => ["-c", one]);
      return box.start(postgres.path, ["-D", name, "-p", String(at), ...flags], USER, "SIGQUIT");
    };
    const startStandby = async (state: string): Promise<ChildProcess> => {
      const child = start(
        "standby",
        standbyPort,
        `primary_conninfo=host=${HOST} port=${linkPort} user=test application_name=oslo`,
      );
      await box.until(`the standby is ${state}`, async () =>
        (await sql(port, ["select state, sync_state from pg_stat_replication"])).includes(
          `streaming|${state}`,
        ),
      );
      return child;
    };
    const settings = { config, nodes: "2", rtt: `${RTT} s`, timeout: `${BLOCKED} s` };
    const compare = async (label: string, standby: ChildProcess): Promise<void> => {
      const times =
        (await sql(port, ["\\timing", ...Array(10).fill(insert)])).match(/(?<=Time: )[\d.]+/g) ?? [];
      const simulated = simulateRequests("postgres", settings, [], 10).replies.map(({ seconds }) => seconds);
      assertNear(
        t,
        `${label}: fastest commit in seconds`,
        Math.min(...times.map(Number)) / 1000,
        [Math.min(...simulated)],
        COMMIT,
      );
      await stop(standby, "SIGQUIT");
      const blocked = await sql(port, [insert], BLOCKED).then(
        () => 0,
        () => 1,
      );
      const { replies } = simulateRequests("postgres", settings, ["crash node=1 at=0s killed=true"], 1);
      assertNear(t, `${label}: blocked commits without the standby`, blocked, [failures(replies)], [0, 0]);
    };

    await tool("initdb", ["-D", "primary", "-U", "test", "-A", "trust", "--no-sync"]);
    const primary = start("primary", port);
    await box.until("the primary is up", () =>
      sql(port, ["create table t (n int)", "select 1 from t union select 1"]),
    );
    await tool("pg_basebackup", [...login(port), "-D", "standby", "-c", "fast", "--no-sync"]);
    box.write("standby/standby.signal", "");
    await delayedLink(t, linkPort, port);
    await compare("defaults", await startStandby("async"));

    box.write("site.conf", "Synchronous_Standby_Names = 'FIRST 1 (oslo, lima)'\n");
    primary.kill("SIGHUP");
    await compare("named standby", await startStandby("sync"));

    await startStandby("sync");
    await stop(primary, "SIGQUIT");
    await sleep(1000 * BLOCKED);
    const isPromoted = (await sql(standbyPort, ["select pg_is_in_recovery()"])).trim() === "f";
    assert.equal(isPromoted, simulateFailovers("postgres", config, 1).some(Number.isFinite));
  },
);
