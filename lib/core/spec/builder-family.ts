/** Namespaces of builder functions, such as `network.lan`, `workload.poisson`, and `fault.crash`. */
import { unknownName } from "../errors.ts";

/** Names that the runtime and module loaders look up on any object. They must not throw. */
const PROBED = ["then", "toJSON", "__esModule"];

/**
 * Wraps a namespace of builders so that accessing an unknown member throws an error that lists the known
 * ones. JavaScript alone would only report `network.uniform is not a function`.
 */
export function builders<Members extends object>(family: string, members: Members): Members {
  return new Proxy(members, {
    get(target, name, receiver) {
      if (typeof name === "symbol" || name in target || PROBED.includes(name))
        return Reflect.get(target, name, receiver);
      throw unknownName(family, "builder", name, Object.keys(target));
    },
  });
}
