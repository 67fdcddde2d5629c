/** Checks before any node starts that `--bin` can be run, so that the error can say why not. */

import { existsSync, readSync, realpathSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, delimiter, isAbsolute, relative, resolve } from 'node:path'
import { parseMaelstromOptions } from '../../modes/maelstrom/settings.ts'
import type { Settings } from '../../protocol/mode.ts'
import { escapeControls } from '../../util/control-characters.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { isExecutableFile } from '../../util/io/executable-file.ts'
import { openFile } from '../../util/io/open-file.ts'

export interface NodeProgram {
  /** The absolute path, with links resolved. */
  readonly path: string
  readonly args: readonly string[]
  /** The working folder of the nodes, which is the system's temporary folder, as in Maelstrom. */
  readonly cwd: string
}

const HEAD_BYTES = 512
/** The first bytes of each system's executable files, in hexadecimal. */
const BINARY_FORMATS: readonly { readonly magic: RegExp; readonly platform: string; readonly system: string }[] = [
  { magic: /^7f454c46/, platform: 'linux', system: 'Linux' },
  { magic: /^(?:cffaedfe|cafebabe)/, platform: 'darwin', system: 'macOS' },
  { magic: /^4d5a9000/, platform: 'win32', system: 'Windows' },
]

/** Throws an EnvironmentFailure that says why the program cannot be run, and what to do. */
export function resolveProgram(bin: string, args: readonly string[]): NodeProgram {
  let problem: string | null
  try {
    problem = findProblem(bin)
  } catch (error) {
    problem = systemReasonOf(error)
  }
  if (problem !== null) throw new EnvironmentFailure(`cannot run ${escapeControls(bin)}: ${problem}`)
  return { path: realpathSync(bin), args, cwd: tmpdir() }
}

/** Returns the program and the arguments that run a shell command in `folder`. */
export function shellProgram(folder: string, command: string): { readonly bin: string; readonly args: readonly string[] } {
  return { bin: '/bin/sh', args: ['-c', `cd ${shellQuote(folder)} || exit; ${command}`] }
}

/** Whether the program is a shell command that begins by leaving the nodes' working folder. */
export function choosesItsFolder({ args: [flag, command] }: NodeProgram): boolean {
  return flag === '-c' && command?.startsWith('cd ') === true
}

/** Throws an EnvironmentFailure if the program that the settings name cannot be run. */
export function checkProgramSetting(settings: Settings): void {
  const { bin, args } = parseMaelstromOptions(settings)
  if (bin !== null) resolveProgram(bin, args)
}

/** Returns a hint if an argument names a file that the user's folder has and the nodes' working folder lacks, or else null. */
export function relativeArgumentHint({ args, cwd }: NodeProgram): string | null {
  const paths = args.map((arg) => arg.replace(/^--?[\w-]+=/, ''))
  const lost = paths.find((path) => path !== '' && !isAbsolute(path) && existsSync(path) && !existsSync(resolve(cwd, path)))
  return lost === undefined ? null : `Nodes run in ${cwd}, where the argument ${lost} is not a file. Write ${resolve(lost)} instead.`
}

function findProblem(bin: string): string | null {
  if (!existsSync(bin)) return explainMissing(resolve(bin))
  const stats = statSync(bin)
  if (stats.isDirectory()) return 'it is a folder. Give the executable file that your build makes'
  if (!stats.isFile()) return 'it is not a regular file'
  if (stats.size === 0) return 'the file is empty'
  if (!isExecutableFile(bin)) return `it is not executable. Run: chmod +x ${shellQuote(bin)}`
  const head = readHead(bin)
  const text = head.toString()
  if (text.startsWith('#!')) return findInterpreterProblem(text.slice(2).split('\n')[0] ?? '')
  if (text.startsWith('\ufeff#!')) return 'it has a byte order mark before #!. Save it as UTF-8 without one'
  const format = BINARY_FORMATS.find(({ magic }) => magic.test(head.toString('hex', 0, 4)))
  if (format !== undefined && format.platform !== process.platform) return `it is built for ${format.system}. Build it for this system`
  // The system runs a text file without #! as a shell script, which is wrong for these languages.
  const interpreter = { py: 'python3', js: 'node', mjs: 'node', cjs: 'node', rb: 'ruby', clj: 'bb' }[/\.(\w{2,3})$/.exec(bin)?.[1] ?? '']
  return format === undefined && interpreter !== undefined
    ? `its first line must name its interpreter: #!/usr/bin/env ${interpreter}`
    : null
}

function explainMissing(path: string): string {
  // The lab has made the path absolute, so a bare name such as `python3` arrives as a file in the working directory.
  const typed = relative(process.cwd(), path)
  const [command = '', ...words] = typed.split(' ')
  const found = command.includes('/') ? undefined : findInPath(command)
  if (found === undefined) return `there is no file ${path}`
  if (words.length === 0) return `--bin takes a path, and does not search PATH. Write --bin ${found}`
  return 'there is no such file, and --bin takes one file, not a command. Give your script a #! line and chmod +x, and pass only its path'
}

function findInterpreterProblem(line: string): string | null {
  const [interpreter = '', ...words] = line.trim().split(/\s+/)
  const isEnv = basename(interpreter) === 'env'
  // A carriage return after an option, as in `#!/usr/bin/ruby -w`, is left to the interpreter, since some accept it.
  if (line.endsWith('\r') && words.length <= Number(isEnv)) {
    return 'its first line ends with a carriage return (Windows line endings). Save the file with LF line endings'
  }
  if (interpreter === '') return 'its first line has no interpreter after #!'
  if (!isExecutableFile(interpreter)) {
    return `its first line names the interpreter ${escapeControls(interpreter)}, which is not installed there. Install it, or change that line`
  }
  const [command] = words
  if (!isEnv || command === undefined || /^-|[=/]/.test(command) || findInPath(command) !== undefined) return null
  return `its first line names the interpreter ${escapeControls(command)}, which is not in PATH. Install it, or change that line`
}

function findInPath(command: string): string | undefined {
  return (process.env.PATH ?? '/usr/bin:/bin')
    .split(delimiter)
    .map((folder) => resolve(folder, command))
    .find(isExecutableFile)
}

/** Returns the first bytes of a file; none if it cannot be read, since a binary needs no read permission to run. */
function readHead(path: string): Buffer {
  const head = Buffer.alloc(HEAD_BYTES)
  try {
    using file = openFile(path, 'r')
    return head.subarray(0, readSync(file.fd, head))
  } catch {
    return Buffer.alloc(0)
  }
}
