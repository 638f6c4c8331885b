/** The empty workload. */
import type { WorkloadSpec } from "./system.ts";

/**
 * A workload with no clients. Use it for runs that only measure when the system reaches a condition, such as
 * having elected a leader.
 */
export const NO_CLIENTS: WorkloadSpec = {
  arrivals: { process: "closed", clients: 0, think: { distribution: "deterministic", value: 0 } },
  payload: { distribution: "deterministic", value: 0 },
  reads: 0,
  keys: 1,
  clients: [],
  timeout: null,
};

export const hasClients = ({ clients }: WorkloadSpec): boolean => clients.length > 0;
