/** Public API: consistency checkers and fuzzing. */

export {
  type CampaignOptions,
  type CampaignResult,
  campaign,
  campaignSystem,
  type FailureReport,
  reportWalk,
  runsFor95,
  type Tally,
} from "../campaign/campaign.ts";
export { type PlayedScript, playScript } from "../campaign/play-script.ts";
export { type CampaignRun, type CampaignTask, runCampaigns } from "../campaign/run-campaigns.ts";
export { type Decision, type Disagreement, disagreement } from "../checkers/agreement.ts";
export { ANOMALIES, type Anomaly } from "../checkers/anomalies.ts";
export type { CalledOperation } from "../checkers/call-search.ts";
export {
  type Dependency,
  type Isolation,
  type IsolationOptions,
  type IsolationWitness,
  isolation,
} from "../checkers/isolation.ts";
export { ISOLATION_ANOMALIES, type IsolationAnomaly } from "../checkers/isolation-anomalies.ts";
export { type IsolationCounts, isolationAnomalies } from "../checkers/isolation-counts.ts";
export { describeIsolation } from "../checkers/isolation-witness.ts";
export {
  LinearizabilityMonitor,
  type MonitorResult,
  type MonitorViolation,
} from "../checkers/linearizability-monitor.ts";
export { type Linearizability, type LinearizableOptions, linearizable } from "../checkers/linearizable.ts";
export { linearizableCalls } from "../checkers/linearizable-calls.ts";
export {
  SessionMonitor,
  type SessionMonitorResult,
  type SessionViolation,
} from "../checkers/session-monitor.ts";
export {
  describeSession,
  SESSION_GUARANTEES,
  type SessionGuarantee,
  type SessionOptions,
  type SessionVerdict,
  sessionGuarantees,
} from "../checkers/sessions.ts";
export { type Staleness, StalenessMonitor } from "../checkers/staleness-monitor.ts";
export { describeWitness, type Witness } from "../checkers/witness.ts";
