/** Inserts the calls with which the event loop stops endless code. Line numbers do not change. */
import { type AnyNode, parse } from 'acorn'
import type { CompiledModule } from '../compiled-protocol.ts'
import { applyWrappings, LOOP, type Wrapping } from '../instrument.ts'
import { isFunction, walk } from '../syntax-tree.ts'
import { COUNT_ITERATION } from './event-loop.ts'

const CALL = `${COUNT_ITERATION}()`

const counted = new WeakMap<CompiledModule, string>()

/** Returns the module's code as it runs in a realm. */
export function countedCode(module: CompiledModule): string {
  const code = counted.get(module) ?? countIterations(module.code)
  counted.set(module, code)
  return code
}

/** Makes a script count each loop iteration, and each call of an async function, which can recurse without filling the stack. */
export function countIterations(source: string): string {
  const wrappings: Wrapping[] = []
  const wrap = ({ start, end }: Pick<AnyNode, 'start' | 'end'>, before: string, after: string): void =>
    void wrappings.push({ start, end, before, after })
  walk(parse(source, { ecmaVersion: 'latest', allowReturnOutsideFunction: true }), (node) => {
    if (LOOP.test(node.type) && 'body' in node) wrap(node.body as AnyNode, `{${CALL};`, '}')
    if (!isFunction(node) || !node.async) return
    if (node.body.type === 'BlockStatement') {
      // A directive such as "use strict" has an effect only before all other statements.
      const first = node.body.body.find((statement) => !('directive' in statement))
      if (first !== undefined) wrap(first, `;${CALL};`, '')
    } else wrap(node.body, `(${CALL},`, ')')
  })
  return applyWrappings(source, wrappings)
}
