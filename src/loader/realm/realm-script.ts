/** Runs the files of `scripts/` inside a context, so that their functions, promises and objects belong to it. */
import { type Context, Script } from 'node:vm'

/**
 * Returns a function that runs a script in a context, and returns its default export. `text` comes from an import with the suffix `?script`.
 * The script is compiled at its first use, once for all contexts. Error reports hide its frames, because its name starts with `node:`.
 * `require` gives the realm's modules to a script that calls it.
 */
export function realmScript<Exported>(name: string, text: string): (context: Context, require?: (name: string) => unknown) => Exported {
  let script: Script | undefined
  return (context, require) => {
    script ??= new Script(`(require) => ${text}`, { filename: `node:splitbrain/${name}` })
    return script.runInContext(context)(require)
  }
}
