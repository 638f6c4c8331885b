/** Conditions under which the settings of the gossip protocols and the failure detectors take effect. */
import type { failureDetector } from "../membership/failure-detector.ts";
import type { swim } from "../membership/swim.ts";
import { type ConditionsOf, failure, given, type SettingsOf } from "./common.ts";

const detector = (...names: readonly string[]) =>
  given<{ readonly detector: string }>(`detector=${names.join(" or ")}`, (s) => names.includes(s.detector));

/** Conditions shared by every protocol that uses a heartbeat failure detector. */
export const DETECTOR = {
  margin: [detector("nfd-s", "nfd-e")],
  sampleWindow: [detector("nfd-e", "phi-accrual")],
  threshold: [detector("phi-accrual")],
  minDeviation: [detector("phi-accrual")],
};

const failureDetectorConditions: ConditionsOf<typeof failureDetector> = {
  ...DETECTOR,
  detectionTimeout: [detector("fixed-timeout")],
};

const missedProbe = failure<SettingsOf<typeof swim>>((s) => s.pingTimeout);

const swimConditions: ConditionsOf<typeof swim> = {
  indirectProbes: [{ unless: "there are more than two nodes", holds: ({ nodes }) => nodes > 2 }, missedProbe],
  suspicionMultiplier: [missedProbe],
  suspicionMaxMultiplier: [given("suspicionMultiplier > 0", (s) => s.suspicionMultiplier > 0), missedProbe],
  confirmations: [given("suspicionMaxMultiplier > 1", (s) => s.suspicionMaxMultiplier > 1), missedProbe],
  localHealthMax: [missedProbe],
  buddySystem: [missedProbe],
  retransmitMultiplier: [missedProbe],
  piggyback: [missedProbe],
  gossipNodes: [given("gossipInterval > 0", (s) => s.gossipInterval > 0), missedProbe],
};

export const MEMBERSHIP: Readonly<Record<string, object>> = {
  "failure-detector": failureDetectorConditions,
  swim: swimConditions,
};
