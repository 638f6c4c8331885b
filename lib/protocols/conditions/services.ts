/**
 * Conditions under which the settings of service graphs, LLM serving, and monitoring take effect.
 * `service-options.ts` checks the options inside a graph.
 */
import type { Service } from "../../core/services/graph.ts";
import { readServices } from "../../core/services/read-graph.ts";
import { occupiedSites } from "../../core/spec/real-sites.ts";
import type { Requirement } from "../../simulation/conditions.ts";
import type { llmServing } from "../services/llm-serving/llm-serving.ts";
import { truncatedFraction } from "../services/llm-serving/request-lengths.ts";
import type { monitoring } from "../services/monitoring/monitoring.ts";
import type { serviceNetwork } from "../services/services.ts";
import { anyOf, type ConditionsOf, clientLinks, given, rejecting, workElsewhere } from "./common.ts";

const someService = (
  unless: string,
  test: (service: Service) => boolean,
): Requirement<{ readonly services: string }> =>
  given(unless, ({ services }) => readServices("services", services).some(test));

const store = someService("a service is a store", (service) => service.store !== null);

const servicesConditions: ConditionsOf<typeof serviceNetwork> = {
  balancing: [
    someService("a service has several servers", (service) => service.store === null && service.servers > 1),
    {
      unless: "the nodes are in several regions",
      holds: ({ settings, system }) => settings.balancing !== "nearest" || occupiedSites(system.network) > 1,
    },
  ],
  checkInterval: [
    rejecting(
      someService(
        "a service has several replicas and no healthCheck",
        (service) => service.store === null && service.servers > 1 && service.healthCheck === null,
      ),
    ),
  ],
  cores: [
    workElsewhere(
      "no service has a CPU limit; set SERVICE.cores",
      ({ services }: { readonly services: string }) =>
        readServices("services", services).every(({ cores }) => !Number.isFinite(cores)),
    ),
  ],
  fsync: [store],
  payload: [anyOf(store, clientLinks("node 0"))],
};

const prefixes = given<{ readonly prefixes: number }>("prefixes > 0", (s) => s.prefixes > 0);
const drawn = given<{ readonly requests: readonly unknown[] }>(
  "requests is empty",
  (s) => s.requests.length === 0,
);

const severalGpus = [rejecting(given<{ readonly gpus: number }>("gpus > 1", (s) => s.gpus > 1))];

const llmServingConditions: ConditionsOf<typeof llmServing> = {
  routing: [
    // Random routing has an effect even with one server, because the routing consumes random numbers and so
    // changes the requests that are generated afterward.
    given("there are several servers", (s) => s.servers > 1 || s.routing === "random"),
    {
      shortfall: ({ settings }) =>
        settings.routing === "prefix" && settings.prefixes === 0
          ? "routing=prefix finds no shared prefix, because prefixes is 0; set prefixes and prefixTokens"
          : null,
    },
  ],
  kvCacheTokens: [
    {
      shortfall({ settings }) {
        const percent = 100 * truncatedFraction(settings);
        return percent < 0.1
          ? null
          : `about ${Number(percent.toPrecision(2))}% of requests exceed kvCacheTokens and are truncated to fit`;
      },
    },
  ],
  prompt: [drawn],
  answer: [drawn],
  prefixes: [
    {
      shortfall: ({ settings }) =>
        settings.prefixTokens === 0 && settings.questions === 0
          ? "prefixes share no tokens, because prefixTokens is 0; set prefixTokens"
          : null,
    },
  ],
  prefixTokens: [prefixes],
  questions: [prefixes],
  stepOverhead: severalGpus,
  layers: severalGpus,
  hiddenSize: severalGpus,
  allReduceLatency: severalGpus,
  allReduceBandwidth: severalGpus,
  cores: [workElsewhere("steps occupy a GPU, not cores")],
  payload: [clientLinks("node 0")],
};

const monitoringConditions: ConditionsOf<typeof monitoring> = {
  peerWait: [given("managers > 1", (s) => s.managers > 1)],
};

export const SERVICES: Readonly<Record<string, object>> = {
  services: servicesConditions,
  "llm-serving": llmServingConditions,
  monitoring: monitoringConditions,
};
