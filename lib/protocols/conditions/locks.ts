/** Conditions under which the settings of the lock protocols take effect. */
import type { lockService } from "../locks/lock-service/lock-service.ts";
import type { mutex } from "../locks/mutex/mutex.ts";
import type { redlock } from "../locks/redlock/redlock.ts";
import { type ConditionsOf, clientLinks, given, LOG_GROUPS } from "./common.ts";

const payload = [clientLinks("node 0")];

const mutexConditions: ConditionsOf<typeof mutex> = {
  branches: [given("algorithm=raymond", (s) => s.algorithm === "raymond")],
  payload: [clientLinks("any node")],
};

const lockServiceConditions: ConditionsOf<typeof lockService> = { ...LOG_GROUPS, payload };

const redlockConditions: ConditionsOf<typeof redlock> = { payload };

export const LOCKS: Readonly<Record<string, object>> = {
  mutex: mutexConditions,
  "lock-service": lockServiceConditions,
  redlock: redlockConditions,
};
