/** Keeps models from predicting a replicated log whose options change its messages or its execution. */
import { DomainError } from "../../core/errors.ts";
import type { SystemSpec } from "../../core/spec/system.ts";

const UNBATCHED = { batchMax: 1 };
/** A leader that receives every request and sends it to every follower. */
export const TO_ALL = { batchAt: "leader", thrifty: false };
const AT_LEADER = { ...TO_ALL, commitMessages: "piggybacked", syncCommit: false };

/** For each protocol, the values that its models of messages and capacity assume. */
const ASSUMED: Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>> = {
  raft: AT_LEADER,
  "multi-paxos": AT_LEADER,
  "flexible-paxos": AT_LEADER,
  "pig-paxos": AT_LEADER,
  "fast-paxos": UNBATCHED,
  epaxos: { ...UNBATCHED, thrifty: false, execution: "per-key", visitTime: 0 },
  mencius: { ...UNBATCHED, execution: "in-order", answerWhen: "applied" },
  zab: UNBATCHED,
  chain: UNBATCHED,
  craq: UNBATCHED,
  "primary-backup": UNBATCHED,
  "multi-raft": UNBATCHED,
};

/** Acknowledged commits are a feature, which a result names if its model leaves them out. */
const isFeature = (name: string, value: unknown): boolean =>
  name === "commitMessages" && value === "acknowledged";

/** Throws a `DomainError` if a system uses an option that the model `where` does not cover. */
export function requireModeledOptions(
  where: string,
  { protocol, settings }: Pick<SystemSpec, "protocol" | "settings">,
  values = ASSUMED[protocol] ?? {},
): void {
  for (const [name, assumed] of Object.entries(values))
    if ((settings[name] ?? assumed) !== assumed && !isFeature(name, settings[name]))
      throw new DomainError(`${where}: ${name} must be ${assumed} for this model, got ${settings[name]}`);
}
