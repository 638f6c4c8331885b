/** Runs a temporary single-node Slurm cluster that listens only on localhost. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { availableParallelism, hostname, userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { endOf } from "./command.fixture.ts";

const PROGRAMS = ["munged", "slurmctld", "slurmd", "sbatch", "squeue", "scontrol"];

/** Returns the reason that Slurm cannot run on this machine, or false if it can. */
export function lacksSlurm(): string | false {
  const missing = PROGRAMS.filter((name) => spawnSync("which", [name]).status !== 0);
  return missing.length === 0 ? false : `no ${missing.join(", ")}: apt-get install -y slurm-wlm munge`;
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => new Promise((done) => server.once("listening", done))));
  const ports = servers.map((server) => (server.address() as { readonly port: number }).port);
  await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
  return ports;
}

/**
 * Returns a `slurm.conf` for one node. A requeued job waits for its credential to expire, so the expiry is
 * cut from 2 min to 5 s.
 */
function configuration(folder: string, [controller, node]: readonly number[]): string {
  const { username } = userInfo();
  const name = hostname().split(".")[0];
  return `ClusterName=test
SlurmctldHost=${name}(127.0.0.1)
SlurmctldPort=${controller}
SlurmdPort=${node}
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=${username}
SlurmdUser=${username}
AuthType=auth/munge
AuthInfo=socket=${join(folder, "munge.socket")},cred_expire=5
CryptoType=crypto/munge
StateSaveLocation=${join(folder, "state")}
SlurmdSpoolDir=${join(folder, "spool")}
SlurmctldPidFile=${join(folder, "slurmctld.pid")}
SlurmdPidFile=${join(folder, "slurmd.pid")}
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_Core
SchedulerParameters=bf_interval=1,sched_interval=1
MpiDefault=none
ReturnToService=2
NodeName=${name} NodeAddr=127.0.0.1 CPUs=${availableParallelism()} State=UNKNOWN
PartitionName=debug Nodes=${name} Default=YES MaxTime=INFINITE State=UP
`;
}

/**
 * Starts Slurm in a folder and points this process's `SLURM_CONF` at it.
 *
 * @returns a function that stops Slurm
 */
export async function startSlurm(folder: string): Promise<() => Promise<void>> {
  chmodSync(folder, 0o755); // munged requires a folder that all users can enter.
  for (const name of ["state", "spool"]) mkdirSync(join(folder, name));
  const [conf, key] = ["slurm.conf", "munge.key"].map((name) => join(folder, name));
  writeFileSync(conf, configuration(folder, await freePorts(2)));
  writeFileSync(key, randomBytes(128), { mode: 0o600 });
  process.env["SLURM_CONF"] = conf;
  const own = (name: string): string => join(folder, `munge.${name}`);
  const children: ChildProcess[] = [];
  const start = (program: string, ...words: readonly string[]): void => {
    children.push(spawn(program, words, { stdio: "ignore" }));
  };
  const stop = async (): Promise<void> => {
    for (const child of [...children].reverse()) {
      const ended = endOf(child);
      if (child.exitCode === null && child.kill()) await ended;
    }
  };
  process.once("exit", () => children.map((child) => child.kill()));
  const places = ["socket", "pid", "seed", "log"].map(
    (name) => `--${name === "socket" ? name : `${name}-file`}=${own(name)}`,
  );
  start("munged", "--foreground", `--key-file=${key}`, ...places);
  await wait(500);
  start("slurmctld", "-D", "-f", conf);
  start("slurmd", "-D", "-f", conf, "-N", hostname().split(".")[0]);
  for (let tries = 0; tries < 100; tries++) {
    await wait(300);
    if (/idle/.test(spawnSync("sinfo", ["--noheader"], { encoding: "utf8" }).stdout)) return stop;
  }
  await stop();
  throw new Error(`Slurm did not start in ${folder}`);
}
