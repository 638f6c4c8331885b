/** Inputs, outputs, and assumptions shared by the G/G/1 approximations. */
import type { NumberInput, Quantity } from "../../formula/model.ts";

export const GG1_INPUTS = {
  arrivalRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "mean arrival rate" },
  serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "mean service time" },
  arrivalScv: {
    tex: "C_A^2",
    dimension: "one",
    min: 0,
    meaning: "squared coefficient of variation of interarrival times",
  },
  serviceScv: {
    tex: "C_S^2",
    dimension: "one",
    min: 0,
    meaning: "squared coefficient of variation of service times",
  },
} as const satisfies Record<string, NumberInput>;

export const GG1_OUTPUTS = {
  utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
  waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue, excluding service" },
  responseTime: { tex: "T", dimension: "time", meaning: "mean response time" },
  inQueue: { tex: "L_q", dimension: "one", meaning: "mean number of requests waiting" },
} as const satisfies Record<string, Quantity>;

export const GG1_ASSUMES = [
  "interarrival times are independent and identically distributed, as are service times",
  "there is one server with an unbounded first-come, first-served queue",
  "the system is in steady state",
] as const;
