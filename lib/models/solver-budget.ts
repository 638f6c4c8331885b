/** Bounds the work of a default model. Work is counted before solving, and never timed. */
import { DomainError } from "../core/errors.ts";

/** A default model is skipped, because it could take longer than the simulation. */
export class OverBudgetError extends DomainError {
  /** @param size the largest size within the budget, such as `50 nodes` */
  constructor(id: string, size: string) {
    super(`${id} is slow above ${size}, so it is compared only if --model or compareWith names it`);
  }
}

let budget = Number.POSITIVE_INFINITY;

/** Returns the number of messages that one solution of a model may trace. */
export const messageBudget = (): number => budget;

export function withMessageBudget<T>(messages: number, compute: () => T): T {
  const before = budget;
  budget = messages;
  try {
    return compute();
  } finally {
    budget = before;
  }
}

/** @throws OverBudgetError if a default model would trace too many messages */
export function checkBudget(id: string, messages: number): void {
  if (messages > budget) throw new OverBudgetError(id, `${budget} traced messages (here ${messages})`);
}

/** Checks the budget of a model that traces one message on each link, once for each of the `proposers`. */
export const checkLinkBudget = (id: string, nodes: number, proposers = 1): void =>
  checkBudget(id, proposers * nodes * (nodes - 1));
