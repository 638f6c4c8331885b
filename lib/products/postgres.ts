/** Preset for PostgreSQL with streaming replication, covering the settings that control commit latency. */

import { DomainError } from "../core/errors.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { originOf } from "../core/spec/origin.ts";
import { realPlacement, realSiteNames } from "../core/spec/real-sites.ts";
import { namedBackups, nodeOfBackup } from "../protocols/replication/primary-backup/backup-names.ts";
import { POSTGRES_COSTS, POSTGRES_DELAY_WITHOUT_DISK } from "./costs.ts";
import { nativeDuration } from "./durations.ts";
import { connectionLimit } from "./limits.ts";
import type { Assignments, Product, ProductQuestion, SettingLookup } from "./product.ts";
import {
  booleanAs,
  freeBytes,
  hasRestart,
  instantDisk,
  mayLose,
  smallMessages,
  unsyncedWrites,
} from "./shared.ts";

/** With fewer rows, concurrent writes often meet. */
const MANY_ROWS = 1000;

const MANUAL = "PostgreSQL 15, 20.5 and 20.6";

const onOff = booleanAs("on", "off");
const STANDBY = /"(?:[^"]|"")*"|\*|[^\s,()"*]+/g;

/** Parses `synchronous_standby_names`. `count` is 0 if no standby is named. */
export function standbyList(value: string): {
  readonly isAny: boolean;
  readonly count: number;
  readonly names: readonly string[];
} {
  const text = value.replace(/^'(.*)'$/, "$1").trim();
  const [, method = "first", count = "1", list = text] =
    /^(?:(any|first)\s+)?(\d+)\s*\((.*)\)$/i.exec(text) ?? [];
  const names = (list.match(STANDBY) ?? []).map((name) => name.replaceAll('"', "").replaceAll(",", "_"));
  if (text === "") return { isAny: false, count: 0, names };
  if (Number(count) === 0 || !/^x(?:,x)*$/.test(list.replace(STANDBY, "x").replace(/\s/g, "")))
    throw new DomainError(
      `postgres: synchronous_standby_names must look like "s1, s2", "FIRST 1 (s1, s2)", or "ANY 2 (*)", got ${value}`,
    );
  return { isAny: method.toLowerCase() === "any", count: Number(count), names };
}

/** Whether the user chose standbys with the protocol's own settings. */
const statesStandbys = (setting: SettingLookup): boolean => setting("acks") + setting("mode") !== "";
const namesStandbys = (setting: SettingLookup): boolean =>
  standbyList(setting("synchronous_standby_names")).count > 0;

function standbys(value: string, setting: SettingLookup): Assignments {
  const { isAny, count, names } = standbyList(value);
  if (count === 0) return {};
  const chosen = { mode: "semi-synchronous", acks: String(count) };
  if (!["", chosen.mode].includes(setting("mode"))) return chosen;
  return {
    ...chosen,
    ...(names[0] === "*" ? {} : { backups: names.join() }),
    ...(isAny ? {} : { ackFrom: "first", backupTimeout: setting("wal_sender_timeout") }),
  };
}

/** Says which nodes were assumed for names that state none, if the choice can change the latency. */
function guessedStandbys(value: string, { system, setting }: ProductQuestion): string | undefined {
  const { isAny, count, names } = standbyList(value);
  const placement = realPlacement(system.network);
  const primary = Number(system.settings.initialLeader);
  const available = placement.length - 1;
  const areAlike =
    new Set(placement.filter((_, node) => node !== primary)).size < 2 && !system.machines?.length;
  if (areAlike || system.settings.mode !== "semi-synchronous" || setting("backups") !== "") return undefined;
  const named = namedBackups(names, realSiteNames(system.network), primary);
  if ((isAny ? named.length : count) >= available) return undefined;
  const guesses = named.flatMap(({ name, number, isGuess }) =>
    isGuess ? `${name} is node ${nodeOfBackup(number, primary)}` : [],
  );
  if (guesses.length === 0) return undefined;
  return `it is assumed that ${guesses.join(", ")}; to choose, name the standbys s1, s2, or after their sites`;
}

const MESSAGES: Assignments = {
  // A CopyData message has 5 B of framing, and XLogData adds 25 B (PostgreSQL's streaming replication protocol).
  headerBytes: "30 B",
  // The WAL of one INSERT into a table with a primary key, beyond its value, as measured on PostgreSQL 15.18.
  logHeaderBytes: "172 B",
  // The default of wal_receiver_status_interval.
  idleInterval: "10 s",
};

/** Returns the defaults. Settings of the protocol's failover describe a tool such as Patroni, and enable it. */
function behavior(setting: SettingLookup): Assignments {
  const waits = statesStandbys(setting) || namesStandbys(setting);
  const skipsStandbyDisk = waits && setting("synchronous_commit") === "remote_write";
  return {
    ...MESSAGES,
    mode: statesStandbys(setting) ? "semi-synchronous" : "asynchronous",
    failover: String(["failoverTimeout", "detector", "quorum"].some((name) => setting(name) !== "")),
    ...(skipsStandbyDisk ? { backupSync: "false" } : {}),
  };
}

const syncs = (setting: SettingLookup): boolean =>
  ![setting("synchronous_commit"), setting("pg_fsync")].includes("off");

export const postgres: Product = {
  name: "postgres",
  title: "PostgreSQL with streaming standbys",
  version: "15",
  protocol: "primary-backup",
  syncs,
  settings: {
    synchronous_commit: {
      meaning:
        "where a commit must be stored before it is acknowledged: in memory, on the primary's disk, or on the standbys",
      default: "on",
      source: MANUAL,
      normalize: onOff,
      needs: "a standby is named (synchronous_standby_names)",
      applies: (setting) =>
        setting("synchronous_commit") === "off" || namesStandbys(setting) || statesStandbys(setting),
      as: {
        // The software overhead is lower with `synchronous_commit=off`. In the other modes, most of the
        // overhead comes from waking a process after the disk write.
        off: { mode: "asynchronous", fsync: "none", requestDelay: POSTGRES_DELAY_WITHOUT_DISK },
        local: { mode: "asynchronous" },
        remote_write: {},
        on: {},
        remote_apply: {},
      },
    },
    synchronous_standby_names: {
      meaning:
        'standbys that a commit waits for, such as "s1", "FIRST 1 (s1, s2)", or "ANY 2 (*)"; s2 is node 2, a site\'s name is the standby there, and other names take the free nodes in order; by default, PostgreSQL waits for no standby',
      source: MANUAL,
      needs: "synchronous_commit is on, remote_write, or remote_apply",
      applies: (setting) => !["off", "local"].includes(setting("synchronous_commit")),
      as: standbys,
      warning: guessedStandbys,
    },
    wal_sender_timeout: {
      meaning:
        "time without contact after which a synchronous standby is replaced by the next one in the list",
      default: "60 s",
      unit: "ms",
      source: MANUAL,
      normalize: nativeDuration,
      needs: "commits wait for standbys in priority order (synchronous_standby_names without ANY)",
      as: () => ({}),
    },
    pg_fsync: {
      meaning:
        "PostgreSQL's own fsync setting: whether it waits for the disk at all; Protolab's fsync describes the disk",
      default: "on",
      source: MANUAL,
      normalize: onOff,
      as: { on: {}, off: { fsync: "none" } },
    },
    ...connectionLimit("max_connections", { default: "100", source: "PostgreSQL 15, 20.3" }),
  },
  behavior,
  simulated: [
    "commits that wait for the primary's disk, with group commit",
    "asynchronous, priority-based, and quorum-based streaming replication",
    "commits that block while too few synchronous standbys are connected",
    "a primary that is unavailable until it restarts",
  ],
  notSimulated: [
    {
      what: "the promotion of a standby",
      effect:
        "PostgreSQL has no automatic failover, so set failoverTimeout to describe a tool such as Patroni",
      when: (question) =>
        question.system.settings.failover === false &&
        (mayLose(question, Number(question.system.settings.initialLeader)) ||
          question.metrics.some((name) => name.startsWith("leader") && name.includes("After"))),
    },
    {
      what: "crash recovery",
      effect: "a restarted server accepts requests at once, so add the time to replay the WAL to the fault",
      when: hasRestart,
    },
    {
      what: "the time that a standby takes to replay a commit",
      effect: "remote_apply is simulated like on",
      settings: ["recovery_min_apply_delay"],
      when: ({ setting }) => setting("synchronous_commit") === "remote_apply" && namesStandbys(setting),
    },
    unsyncedWrites("synchronous_commit=off or pg_fsync=off", ({ setting }) =>
      [setting("synchronous_commit"), setting("pg_fsync")].includes("off"),
    ),
    {
      what: "delayed group commit",
      effect: "a commit starts its disk write at once",
      settings: ["commit_delay"],
    },
    instantDisk(syncs),
    freeBytes("postgres"),
    smallMessages(
      "postgres",
      "up to three reports per commit from each standby, and whole pages in the WAL (payload stands for the WAL bytes of a transaction, less logHeaderBytes)",
    ),
    {
      what: "the server's time limits",
      effect: "a slow statement is never canceled, so set timeout to count such requests",
      settings: ["statement_timeout", "transaction_timeout"],
    },
    {
      what: "row locks",
      effect:
        "writes to one row share a commit, but real ones take turns, so their throughput may be far lower",
      when: ({ workload }) =>
        hasClients(workload) &&
        workload.reads < 1 &&
        !originOf(workload, "keys").isDefault &&
        (workload.popularity !== undefined || workload.keys < MANY_ROWS),
    },
    {
      what: "connection pools",
      effect: "every user has a connection, so set users to the size of the pool",
      settings: ["default_pool_size", "pool_size", "pool_mode"],
    },
    { what: "queries, checkpoints, and vacuum", effect: "every request is one short transaction" },
  ],
  ...POSTGRES_COSTS,
  measured:
    "9 of 9 medians within 6%, and 6 of 9 p99s within 10%: standbys 10 and 40 ms away; three other cases were used for calibration (npx protolab reproduce postgres_measured)",
};
