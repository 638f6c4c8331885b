/** The empty workload. */
import type { WorkloadSpec } from "./system.ts";

/** A workload with no clients, for runs that only observe when a system's recovery conditions are met. */
export const NO_CLIENTS: WorkloadSpec = {
  arrivals: { process: "closed", clients: 0, think: { distribution: "deterministic", value: 0 } },
  payload: { distribution: "deterministic", value: 0 },
  reads: 0,
  keys: 1,
  clients: [],
  timeout: null,
};

export const hasClients = ({ clients }: WorkloadSpec): boolean => clients.length > 0;
