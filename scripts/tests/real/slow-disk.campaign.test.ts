/**
 * Slows the disk of one member of a real etcd cluster, and compares the write latency at each member.
 *
 * Go makes its system calls without libc, so strace injects the delay. A real median may be 20 ms below the
 * simulated one, and 100 ms above it on a busy machine.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { assertNear, freePorts, HOST, now, program, Sandbox, simulateRequests } from "./programs.fixture.ts";

const etcd = program("etcd", "etcd-server");
const strace = program("strace", "strace");

const MEMBERS = [0, 1, 2];
const SLOW_MEMBER = 2;
const DELAY_MS = 200;
const WRITES = 9;

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
}

async function call(url: string, path: string, body: object = {}): Promise<Status> {
  const options = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(5000) };
  const response = await fetch(`${url}/v3/${path}`, options);
  assert.ok(response.ok);
  return (await response.json()) as Status;
}

/** Starts the members, and returns their client URLs. */
async function startCluster(box: Sandbox): Promise<string[]> {
  const urls = (await freePorts(6)).map((port) => `http://${HOST}:${port}`);
  for (const i of MEMBERS) {
    const flags = [
      `--name=m${i}`,
      "--election-timeout=3000",
      // Commits of the backend database are not simulated.
      "--backend-batch-interval=10m",
      `--initial-cluster=${MEMBERS.map((peer) => `m${peer}=${urls[3 + peer]}`).join(",")}`,
      ...["listen-client-urls", "advertise-client-urls"].map((name) => `--${name}=${urls[i]}`),
      ...["listen-peer-urls", "initial-advertise-peer-urls"].map((name) => `--${name}=${urls[3 + i]}`),
    ];
    // With -D, the child process is etcd itself, and strace ends with it.
    const delayed = ["-Dfqq", "--trace=fdatasync", `--inject=fdatasync:delay_exit=${DELAY_MS}ms`];
    if (i === SLOW_MEMBER) box.start(strace.path, [...delayed, etcd.path, ...flags]);
    else box.start(etcd.path, flags);
  }
  return urls.slice(0, MEMBERS.length);
}

/** Returns whether a member leads. Otherwise, requests a transfer to it. */
async function takesLead(urls: readonly string[], member: number): Promise<boolean> {
  const states = await Promise.all(urls.map((url) => call(url, "maintenance/status")));
  const current = states.findIndex(({ header, leader }) => header.member_id === leader);
  const targetID = states[member].header.member_id;
  if (current >= 0 && current !== member)
    await call(urls[current], "maintenance/transfer-leadership", { targetID });
  return current === member;
}

/** Returns the median seconds of writes to an idle cluster. */
async function medianWrite(url: string): Promise<number> {
  const seconds: number[] = [];
  while (seconds.length < WRITES) {
    await sleep(1.5 * DELAY_MS);
    const sent = now();
    await call(url, "kv/put", { key: "YQ==" });
    seconds.push(now() - sent);
  }
  return seconds.sort((a, b) => a - b)[WRITES >> 1];
}

const options = { ...etcd.options, skip: etcd.options.skip || strace.options.skip };

test("an etcd write waits for the disks of the leader and of the client's member", options, async (t) => {
  const box = new Sandbox(t);
  const urls = await startCluster(box);
  const disks = { fsync: "1 ms", machine: `node ${SLOW_MEMBER}: fsync=${DELAY_MS}ms` };
  for (const leader of [0, SLOW_MEMBER]) {
    await box.until(`member ${leader} leads`, () => takesLead(urls, leader));
    for (const member of MEMBERS) {
      const settings = { ...disks, initialLeader: `${leader}`, clients: `node ${member}`, rate: "1/s" };
      const { seconds } = simulateRequests("etcd", settings, [], 3).replies[2];
      const what = `seconds per write at member ${member} with leader ${leader}`;
      assertNear(t, what, await medianWrite(urls[member]), [seconds], [0.02, 0.1]);
    }
  }
});
