/** Namespaces of builder functions, such as `network.lan`, `workload.poisson`, and `fault.crash`. */
import { withUnitTexts } from "../cell-units.ts";
import { unknownName } from "../errors.ts";

/** Names that the runtime and module loaders look up on any object. They must not throw. */
const PROBED = ["then", "toJSON", "__esModule"];

/** Lets a row of a file serve as the options of a builder. */
const READING_UNITS: ProxyHandler<(...given: unknown[]) => unknown> = {
  apply: (builder, owner, given) => builder.apply(owner, given.map(withUnitTexts)),
};

/**
 * Wraps a namespace of builders so that accessing an unknown member throws an error that lists the known
 * ones. JavaScript alone would only report `network.uniform is not a function`.
 */
export function builders<Members extends object>(family: string, members: Members): Members {
  const entries = Object.entries(members).map(([name, member]) => [
    name,
    typeof member === "function" ? new Proxy(member, READING_UNITS) : member,
  ]);
  return new Proxy(Object.fromEntries(entries) as Members, {
    get(target, name, receiver) {
      if (typeof name === "symbol" || name in target || PROBED.includes(name))
        return Reflect.get(target, name, receiver);
      throw unknownName(family, "builder", name, Object.keys(target));
    },
  });
}
