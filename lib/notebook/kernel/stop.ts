/**
 * Cooperative interruption of cells.
 *
 * A promise cannot be canceled, so an interrupted cell would otherwise resume when its `await` completes,
 * possibly after other cells have run. Compiled cells therefore check for an interrupt at every `await`, loop
 * iteration, and timer callback. Studies observe the same signal (`useStopSignal`).
 */
import type { AsyncLocalStorage } from "node:async_hooks";
import { setMaxListeners } from "node:events";
import type ts from "typescript";

/** Thrown inside a cell to end it after an interrupt. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";

  constructor() {
    super("the cell was interrupted");
  }
}

/** The cell that started the current async task. It propagates through timers and promises. */
export interface OwningCell {
  readonly signal: AbortSignal;
}

type Timer = typeof setTimeout | typeof setInterval | typeof setImmediate;
const TIMERS: Readonly<Record<string, Timer>> = { setTimeout, setInterval, setImmediate };

/** Creates an AbortController whose signal allows any number of listeners. */
export function stopControl(): AbortController {
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  return stop;
}

/**
 * Returns the runtime helpers that compiled cells call through the global `__tslab__`.
 *
 * @param stopped element 0 is nonzero after an interrupt; the control thread sets it even while this thread
 *   is in a loop
 * @param onRejection called before an `await` throws, with that `await` on the async stack
 */
export function interruptHelpers(
  owningCell: AsyncLocalStorage<OwningCell>,
  stopped: Int32Array,
  onRejection: (thrown: unknown) => void,
): object {
  const observed = async (promise: Promise<unknown>): Promise<unknown> => {
    try {
      return await promise;
    } catch (thrown) {
      onRejection(thrown);
      throw thrown;
    }
  };
  const wait = (value: unknown): unknown => {
    const signal = owningCell.getStore()?.signal;
    if (signal === undefined) return value;
    // If the cell caught the interrupt and awaits again, never resume the cell. This also stops retry loops
    // that catch every error.
    if (signal.aborted) return new Promise(() => {});
    const stoppable = new Promise((resolve, reject) => {
      const stop = (): void => reject(signal.reason);
      signal.addEventListener("abort", stop, { once: true });
      const settled =
        <T>(settle: (value: T) => void) =>
        (result: T): void => {
          signal.removeEventListener("abort", stop);
          settle(result);
        };
      Promise.resolve(value).then(settled(resolve), settled(reject));
    });
    return observed(stoppable);
  };
  return {
    stopped,
    signal: () => owningCell.getStore()?.signal,
    wait,
    async *each(items: AsyncIterable<unknown> | Iterable<unknown>) {
      const iterator =
        Symbol.asyncIterator in items ? items[Symbol.asyncIterator]() : items[Symbol.iterator]();
      let done = false;
      try {
        for (;;) {
          const next = (await wait(iterator.next())) as IteratorResult<unknown>;
          done = next.done === true;
          if (done) return;
          yield next.value;
        }
      } finally {
        if (!done) await iterator.return?.();
      }
    },
    end(): never {
      throw new Interrupted();
    },
    timer(name: string, callback: (...values: unknown[]) => void, ...rest: unknown[]): unknown {
      const signal = owningCell.getStore()?.signal;
      if (typeof callback !== "function" || signal === undefined)
        return Reflect.apply(TIMERS[name]!, undefined, [callback, ...rest]);
      const run = (...values: unknown[]): void => {
        if (!signal.aborted) callback(...values);
        else if (name === "setInterval") clearInterval(timer as NodeJS.Timeout);
      };
      const timer: unknown = Reflect.apply(TIMERS[name]!, undefined, [run, ...rest]);
      return timer;
    },
  };
}

/**
 * Name of the interrupt flag that loops check. It is a local constant because a global makes a tight loop
 * five times slower.
 */
const STOPPED = "__stopped__";

/** Code prepended to every cell to declare the interrupt flag. */
export const LOOP_PREFIX = `const ${STOPPED} = __tslab__.stopped; `;

/** Returns a TypeScript transformer that inserts interrupt checks into a cell. */
export function insertInterruptChecks(compiler: typeof ts): ts.TransformerFactory<ts.SourceFile> {
  return (context) => (source) => {
    const { factory } = context;
    const own = (name: string): ts.Expression =>
      factory.createPropertyAccessExpression(factory.createIdentifier("__tslab__"), name);
    const call = (name: string, ...values: readonly ts.Expression[]): ts.Expression =>
      factory.createCallExpression(own(name), undefined, values);
    const declared = declaredNames(compiler, source);
    // Put the interrupt check in the loop's increment expression where possible. A check in the loop body
    // makes the loop five times slower.
    const interruptCheck = (): ts.Expression => {
      const flag = factory.createElementAccessExpression(factory.createIdentifier(STOPPED), 0);
      const runs = factory.createStrictEquality(flag, factory.createNumericLiteral(0));
      return factory.createLogicalOr(runs, call("end"));
    };
    const withCheck = (body: ts.Statement): ts.Statement =>
      factory.createBlock(
        [
          factory.createExpressionStatement(interruptCheck()),
          ...(compiler.isBlock(body) ? body.statements : [body]),
        ],
        true,
      );
    const visit = (node: ts.Node): ts.Node => {
      const inner = compiler.visitEachChild(node, visit, context);
      if (compiler.isAwaitExpression(inner))
        return factory.updateAwaitExpression(inner, call("wait", inner.expression));
      if (compiler.isCallExpression(inner) && compiler.isIdentifier(inner.expression)) {
        const { text } = inner.expression;
        if (Object.hasOwn(TIMERS, text) && !declared.has(text))
          return call("timer", factory.createStringLiteral(text), ...inner.arguments);
      }
      if (compiler.isForStatement(inner)) {
        const { initializer, condition, incrementor, statement } = inner;
        const next =
          incrementor === undefined ? interruptCheck() : factory.createComma(incrementor, interruptCheck());
        return factory.updateForStatement(inner, initializer, condition, next, statement);
      }
      if (compiler.isForOfStatement(inner)) {
        const { awaitModifier, initializer, expression, statement } = inner;
        const items = awaitModifier === undefined ? expression : call("each", expression);
        return factory.updateForOfStatement(inner, awaitModifier, initializer, items, withCheck(statement));
      }
      if (compiler.isForInStatement(inner))
        return factory.updateForInStatement(
          inner,
          inner.initializer,
          inner.expression,
          withCheck(inner.statement),
        );
      if (compiler.isWhileStatement(inner))
        return factory.createForStatement(undefined, inner.expression, interruptCheck(), inner.statement);
      if (compiler.isDoStatement(inner)) {
        const condition = factory.createComma(interruptCheck(), inner.expression);
        return factory.updateDoStatement(inner, inner.statement, condition);
      }
      return inner;
    };
    return compiler.visitEachChild(source, visit, context);
  };
}

/** Returns all names that a cell declares, so that a cell's own `setTimeout` is not rewritten. */
function declaredNames(compiler: typeof ts, source: ts.SourceFile): ReadonlySet<string> {
  const names = new Set<string>();
  const visit = (node: ts.Node): void => {
    const { name } = node as { readonly name?: ts.Node };
    const property = compiler.isPropertyAccessExpression(node) || compiler.isPropertyAssignment(node);
    if (name !== undefined && compiler.isIdentifier(name) && !property) names.add(name.text);
    compiler.forEachChild(node, visit);
  };
  visit(source);
  return names;
}
