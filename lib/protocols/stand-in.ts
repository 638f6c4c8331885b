/** Describes a user's protocol as plain data, so that a saved result has its names and units without its code. */
import { mapValues } from "../core/collections/records.ts";
import { UsageError } from "../core/errors.ts";
import type { OwnMeasure } from "../simulation/custom-metrics.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { completeProtocol } from "./complete-protocol.ts";
import type { OwnProtocol } from "./registry.ts";

/** The fields of a protocol that tables, charts, and formulas read. */
const FIELDS = [
  "name",
  "title",
  "parameters",
  "entry",
  "answers",
  "commits",
  "refuses",
  "latencyTitle",
  "firstNodeTitle",
  "defaults",
  "profile",
] as const;

export interface ProtocolDescription extends Partial<Pick<AnyProtocol, (typeof FIELDS)[number]>> {
  readonly name: string;
  readonly measures: Readonly<Record<string, Omit<OwnMeasure, "of"> & { readonly isShare?: boolean }>>;
}

/** Returns the fields without their functions, and without the infinite limits that JSON cannot hold. */
export function describeProtocol(protocol: AnyProtocol): ProtocolDescription {
  const fields = {
    ...Object.fromEntries(FIELDS.map((field) => [field, protocol[field]])),
    measures: mapValues(protocol.measures ?? {}, (one) => ({
      ...one,
      isShare: Reflect.get(one.of, "isShare"),
    })),
  };
  const text = JSON.stringify(fields, (_, value) =>
    typeof value === "number" && !Number.isFinite(value) ? undefined : value,
  );
  return JSON.parse(text);
}

/** Returns the error for an attempt to simulate a protocol that is only described. */
export const missingCode = (where: string, name: string): UsageError =>
  new UsageError(
    `${where} needs the code of ${name}, which a saved result does not hold; define or import it first`,
  );

export function standInFor({ measures, profile, ...fields }: ProtocolDescription): OwnProtocol {
  const refuse = (): never => {
    throw missingCode("a simulation", fields.name);
  };
  const definition = {
    ...fields,
    isUserDefined: true,
    boot: refuse,
    request: refuse,
    messages: {},
    profile: profile && { ...profile, declaredTexts: refuse },
    measures: mapValues(measures, ({ isShare, ...one }) => ({
      ...one,
      of: Object.assign(() => Number.NaN, { isShare }),
    })),
  };
  return { protocol: completeProtocol(definition), mutants: [], place: undefined, isStandIn: true };
}
