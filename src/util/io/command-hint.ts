/** Rewrites suggested `splitbrain` commands to match how this process was started, so that the user can paste them. */
import { basename, dirname, relative } from 'node:path'

const PROJECT_BIN = 'node_modules/.bin'

export interface ProcessInvocation {
  /** The script path as given to Node, with symbolic links unresolved. */
  readonly script: string
  /** The user's working directory; null if the command must work from any folder. */
  readonly folder: string | null
  readonly path: string
}

/** Replaces the command's leading `splitbrain` with a form that works in the current terminal and folder, such as `npx splitbrain`. */
export function commandHint(command: string, invocation: ProcessInvocation = currentInvocation()): string {
  return command.replace(/^splitbrain(?= |$)/, () => programOf(invocation))
}

/** Like `commandHint`, but for a command to run in another terminal, whose working directory is unknown. */
export function commandHintForAnyFolder(command: string, invocation: ProcessInvocation = currentInvocation()): string {
  return commandHint(command, { ...invocation, folder: null })
}

/** Returns a footer for help texts that says how to invoke `splitbrain` here; empty if the plain name works. */
export function invocationNote(invocation: ProcessInvocation = currentInvocation()): string {
  const typed = commandHint('splitbrain', invocation)
  return typed === 'splitbrain' ? '' : `\nHere you type ${typed} instead of splitbrain.`
}

function currentInvocation(): ProcessInvocation {
  return { script: process.argv[1] ?? '', folder: currentFolder(), path: process.env.PATH ?? '' }
}

/** Returns the working directory, or null if it was deleted. Hints then name the program by its absolute path. */
function currentFolder(): string | null {
  try {
    return process.cwd()
  } catch {
    return null
  }
}

function programOf({ script, folder, path }: ProcessInvocation): string {
  const from = dirname(script)
  // A script with another name is a third-party program that imports this package, so suggest the plain command name.
  if (!/^splitbrain(\.js)?$/.test(basename(script))) return 'splitbrain'
  const packaged = from.endsWith(`/${PROJECT_BIN}`)
  // Outside the project that has installed the package, npx would fetch the name from the registry, where it is not ours.
  if (packaged && folder !== null && `${folder}/`.startsWith(from.slice(0, -PROJECT_BIN.length))) return 'npx splitbrain'
  // Suggest the plain name if the script's folder is on PATH. A project's bin folder does not count: npx adds it only temporarily.
  if (!packaged && basename(script) === 'splitbrain' && path.split(':').some((entry) => entry.replace(/(?<=.)\/+$/, '') === from))
    return 'splitbrain'
  const relativePath = folder === null ? script : relative(folder, script)
  return `node ${shellQuote(relativePath.length < script.length ? relativePath : script)}`
}

export function shellQuote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`
}

/** Formats a setting for a command line, in the spelling that no present or future flag can clash with. */
export function setFlag(name: string, value: string): string {
  return `--set ${name}=${shellQuote(value)}`
}
