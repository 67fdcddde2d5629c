/** Inserts the calls with which the event loop stops endless code. Line numbers do not change. */
import { type AnyNode, parse } from 'acorn'
import type { CompiledModule } from '../compiled-protocol.ts'
import { LOOP, markEndlessCode } from '../endless-syntax.ts'
import { applyWrappings, type Wrapping } from '../instrument.ts'
import { isFunction, nameOf, walk } from '../syntax-tree.ts'
import { COUNT_ITERATION } from './event-loop.ts'

const CALL = `${COUNT_ITERATION}()`

const counted = new WeakMap<CompiledModule, string>()

/** Returns the module's code as it runs in a realm. */
export function countedCode(module: CompiledModule): string {
  return counted.getOrInsertComputed(module, () => countIterations(module.code, 'keys' in module))
}

/** The limit's error must be thrown within the `try` with which `markEndlessCode` has surrounded a loop's body. */
function markedBodyOf(body: AnyNode): AnyNode {
  const [first] = body.type === 'BlockStatement' ? body.body : []
  return first?.type === 'TryStatement' && nameOf(first.handler?.param ?? first) === '$sb_error' ? (first.block.body[0] ?? body) : body
}

/**
 * Makes a script count each loop iteration, and each call of an async function, which can recurse without filling the stack. `isMarked`
 * tells that its endless loops are marked already, as in a user's file.
 */
export function countIterations(source: string, isMarked = false): string {
  const wrappings: Wrapping[] = []
  const wrap = ({ start, end }: Pick<AnyNode, 'start' | 'end'>, before: string, after: string): void =>
    void wrappings.push({ start, end, before, after })
  const tree = parse(source, { ecmaVersion: 'latest', allowReturnOutsideFunction: true })
  if (!isMarked) markEndlessCode(source, tree, wrap, { proofs: `${COUNT_ITERATION}.proofs`, file: 'null' })
  walk(tree, (node) => {
    if (LOOP.test(node.type) && 'body' in node) wrap(markedBodyOf(node.body as AnyNode), `{${CALL};`, '}')
    if (!isFunction(node) || !node.async) return
    if (node.body.type === 'BlockStatement') {
      // A directive such as "use strict" has an effect only before all other statements.
      const first = node.body.body.find((statement) => !('directive' in statement))
      if (first !== undefined) wrap(first, `;${CALL};`, '')
    } else wrap(node.body, `(${CALL},`, ')')
  })
  return applyWrappings(source, wrappings)
}
