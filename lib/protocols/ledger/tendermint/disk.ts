/** Durable state and crash recovery for Tendermint. */
import { StateMachine } from "../../../semantics/state-machine.ts";
import { Certificates } from "../../parts/certificates.ts";
import { byzantineQuorum, execute, Ledger } from "../ledger.ts";
import type { Ctx, Disk, Progress, Proposal, Replica, TendermintRecord } from "./state.ts";

const INITIAL_PROGRESS: Progress = { height: 1, round: 0, step: "new", locked: null, valid: null, said: [] };

export const emptyDisk = (): Disk => ({ last: INITIAL_PROGRESS, machine: new StateMachine() });

export function store(disk: Disk, { blocks, adopted, ...last }: TendermintRecord): void {
  if (adopted !== null) disk.machine = adopted.machine.copy();
  for (const { writes } of blocks) for (const operation of writes) execute(disk.machine, operation);
  disk.last = last;
}

export function boot(context: Ctx, disk: Disk | null): Replica {
  const { self, nodes, rules, settings } = context;
  const ledger = new Ledger();
  if (disk !== null) ledger.machine = disk.machine.copy();
  const last = disk?.last ?? INITIAL_PROGRESS;
  const progress = rules.remembers ? last : { ...INITIAL_PROGRESS, height: last.height };
  if (progress.step !== "new") {
    context.setTimer(progress.step === "wait" ? "commit" : "propose", settings.commitWait);
    context.setTimer("gossip", settings.gossipInterval);
  }
  return {
    self,
    nodes,
    ledger,
    ...progress,
    said: [...progress.said],
    proposals: [],
    rounds: new Map(),
    waits: new Set(),
    prevotes: new Certificates<Proposal>(byzantineQuorum(nodes), rules.voterOf),
    precommits: new Certificates<object>(byzantineQuorum(nodes), rules.voterOf),
    early: [],
    decided: null,
    isTimerArmed: progress.step !== "new",
    seen: "",
    stalls: 0,
    // Keeps block IDs unique across restarts.
    made: disk === null ? 0 : 2 ** 20 * last.height,
    unsaved: { blocks: [], adopted: null },
    counts: { blocks: 0, rounds: 0, lost: 0, checked: 0 },
  };
}
