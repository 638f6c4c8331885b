/** The safety rules of `primary-backup`. */
import type { PrimaryBackupRules, Settings } from "./state.ts";

const leaseOf = ({ failoverTimeout, clockDriftBound: drift }: Settings): number =>
  (failoverTimeout * (1 - drift)) / (1 + drift);

export const primaryBackupRules: PrimaryBackupRules = {
  copiesNeeded: ({ acks }) => acks,
  mayAnswer: ({ confirmedAt }, since, now, settings) =>
    now < confirmedAt + leaseOf(settings) || confirmedAt >= since,
  hasAll: (candidate, voter) =>
    candidate.epoch > voter.epoch || (candidate.epoch === voter.epoch && candidate.end >= voter.end),
  isSilent: ({ lead, heardAt }, now, settings) =>
    lead === null ? now - heardAt >= settings.failoverTimeout : now >= lead.confirmedAt + leaseOf(settings),
  isPrefix: (held, since) => held.epoch === since.epoch && held.end <= since.end,
  savePromise: ({ promised, epoch, start }, ctx) => ctx.persist({ kind: "epoch", promised, epoch, start }),
};
