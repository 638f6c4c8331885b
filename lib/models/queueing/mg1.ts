import { defineModel } from "../../formula/model.ts";
import { unstableError } from "../../formula/model-point.ts";
import { SERVICE_COSTS } from "../readers/coverage.ts";

const formula = defineModel({
  id: "mg1",
  covers: SERVICE_COSTS,
  title: "M/G/1 queue (Pollaczek–Khinchine)",
  cites: ["Pollaczek 1930", "Khinchine 1932", "Kleinrock 1975, §5.6–5.7", "Harchol-Balter 2013, ch. 23"],
  assumes: [
    "arrivals are Poisson and independent of service times",
    "service times are independent and identically distributed, with a finite second moment (and a finite third moment for the standard deviations)",
    "there is one server with an unbounded first-come, first-served queue",
    "the system is in steady state",
  ],
  inputs: {
    arrivalRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "mean arrival rate" },
    serviceTime: { tex: "S", dimension: "time", above: 0, meaning: "mean service time" },
    serviceScv: {
      tex: "C_S^2",
      dimension: "one",
      min: 0,
      meaning: "squared coefficient of variation of service times",
    },
    thirdMomentRatio: {
      tex: "m_3",
      dimension: "one",
      min: 0,
      default: 0,
      meaning:
        "normalized third moment of the service time, E[S³]/E[S]³, which affects only the standard deviations; if set to 0, the model uses the value for a gamma distribution with the same variance, (1 + C²)(1 + 2C²)",
    },
  },
  between: {
    third: {
      tex: "m_3'",
      dimension: "one",
      meaning:
        "normalized third moment of the service time that the model uses: the given value, or the gamma distribution's value by default",
    },
    waitingVariance: { tex: "\\sigma_W^2", dimension: "s^2", meaning: "variance of the time in queue" },
  },
  outputs: {
    utilisation: { tex: "\\rho", dimension: "one", meaning: "fraction of time that the server is busy" },
    waitingTime: { tex: "W_q", dimension: "time", meaning: "mean time in queue, excluding service" },
    responseTime: { tex: "T", dimension: "time", meaning: "mean response time" },
    inQueue: { tex: "L_q", dimension: "one", meaning: "mean number of requests waiting" },
    inSystem: { tex: "L", dimension: "one", meaning: "mean number of requests waiting or in service" },
    waitingDeviation: {
      tex: "\\sigma_W",
      dimension: "time",
      meaning: "standard deviation of the time in queue",
    },
    responseDeviation: {
      tex: "\\sigma_T",
      dimension: "time",
      meaning: "standard deviation of the response time",
    },
  },
  equations: [
    "utilisation = arrivalRate * serviceTime",
    "waitingTime = utilisation / (1 - utilisation) * (1 + serviceScv) / 2 * serviceTime",
    "responseTime = waitingTime + serviceTime",
    "inQueue = arrivalRate * waitingTime",
    "inSystem = arrivalRate * responseTime",
    "third = thirdMomentRatio > 0 ? thirdMomentRatio : (1 + serviceScv) * (1 + 2 * serviceScv)",
    "waitingVariance = waitingTime^2 + utilisation * third / (3 * (1 - utilisation)) * serviceTime^2",
    "waitingDeviation = sqrt(waitingVariance)",
    "responseDeviation = sqrt(waitingVariance + serviceScv * serviceTime^2)",
  ],
  // By the Cauchy–Schwarz inequality, the moments must satisfy E[S]·E[S³] ≥ E[S²]². The default third moment
  // comes from a gamma distribution and always satisfies this, so check only if `thirdMomentRatio` is given.
  requires: ["thirdMomentRatio >= (1 + serviceScv)^2 * (thirdMomentRatio > 0 ? 1 - 1e-12 : 0)"],
  stable: ["utilisation < 1"],
});

/**
 * Evaluates the model, but reports a queue with infinite service-time variance as unstable instead of
 * rejecting the input. Such queues exist, but their mean wait is infinite.
 */
function evaluate(given: Parameters<typeof formula>[0]): ReturnType<typeof formula.evaluate> {
  if (given?.serviceScv !== Number.POSITIVE_INFINITY) return formula.evaluate(given);
  const result = formula.evaluate({ ...given, serviceScv: 0, thirdMomentRatio: 0 });
  if (!result.stable) return result;
  const reason = "unstable: no steady mean, serviceScv must be finite, got Infinity";
  return { stable: false, reason, utilisation: result.outputs.utilisation };
}

/**
 * Solves the M/G/1 queue with the Pollaczek–Khinchine formulas, giving means and standard deviations of the
 * waiting and response times.
 *
 * @throws DomainError if the given moments are impossible because they violate E[S]·E[S³] ≥ E[S²]²
 * @example
 * models.mg1({ arrivalRate: 0.8, serviceTime: 1, serviceScv: 4 }).waitingTime; // => 10
 * models.mg1({ arrivalRate: 0.8, serviceTime: 1, serviceScv: 1 }).responseDeviation; // => 5
 * models.mg1({ arrivalRate: 800, serviceTime: ms(1), serviceScv: 0 }).waitingTime; // => 0.002
 */
export const mg1: typeof formula = Object.assign(
  (given: Parameters<typeof formula>[0]) => {
    const result = evaluate(given);
    if (result.stable) return result.outputs;
    throw unstableError("mg1", result.reason);
  },
  formula,
  { evaluate, covers: SERVICE_COSTS },
);
