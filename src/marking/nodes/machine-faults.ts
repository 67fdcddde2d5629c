/**
 * Recognises what is wrong with the marker's machine and not with the submission. The evidence is a command's exit status, the
 * messages of shells and compilers, and the state of the machine.
 */
import { existsSync, statfsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, isAbsolute, join, resolve } from 'node:path'
import type { NodeFailure } from '../../drivers/maelstrom/node-failure.ts'
import { isExecutableFile } from '../../util/io/executable-file.ts'
import type { Outcome } from './run-judgement.ts'

export interface FailedCommand {
  readonly code: number | null
  readonly signal: string | null
  readonly output: string
}

/** A shell, env and make begin a message with their own name or the script's. An exception begins with its class or a time. */
const SHELL_MESSAGE = /^(?:\S*\/)?(?:(?:ba|da|a|z|k)?sh|env|g?make(?:\[\d+\])?): |^(?:\.{0,2}\/[^:]+|[^:]+\.(?:ba)?sh): /
/** How they report a program that they cannot start. */
const MISSING_PROGRAM = [
  /: ([^\s:'"]+): (?:command )?not found$/i,
  /\b(?:env|make(?:\[\d+\])?): ['‘]?([^\s:'’]+)['’]?: No such file or directory/,
  /([^\s:'"]+): (?:bad interpreter|cannot execute: required file not found)/,
]
/** The exit codes of POSIX shells for a command that is not executable or not found. make prints them, and exits with 2. */
const CANNOT_START_CODES: readonly (number | null)[] = [126, 127]
const MAKE_CANNOT_START = /^g?make.* Error 12[67]$/m
const CANNOT_FORK = /Cannot fork|fork: (?:retry: )?Resource temporarily/
const DISK_FULL = /No space left on device|\bENOSPC\b/i
const OVER_QUOTA = /Disk quota exceeded/i
/** A disk with less room counts as full, since a failed compiler removes its temporary files. */
const MIN_FREE_BYTES = 2 ** 30
const MIN_FREE_FILES = 20_000
const NO_NETWORK =
  /Could not resolve host|Temporary failure in name resolution|Network is unreachable|dial tcp|\bEAI_AGAIN\b|\bENOTFOUND\b/i
/** How a shell, and how Go and GCC, report a child that SIGKILL ended. */
const KILLED_CODE = 137
const CHILD_KILLED = /^(?:.*\/\w+: )?signal: killed$|fatal error: Killed signal terminated/m

export function machineFaultOfNode(failure: NodeFailure, folder: string): Outcome | null {
  if (failure.kind === 'wrong-reply') return null
  const status = failure.kind === 'exit' ? failure : { code: null, signal: null }
  return machineFaultIn({ ...status, output: failure.stderr.join('\n') }, folder, 'run')
}

/** `folder` is where the command ran. Returns null if nothing points to the machine. */
export function machineFaultIn(command: FailedCommand, folder: string, step: 'build' | 'run'): Outcome | null {
  const { code, signal, output } = command
  const messages = shellMessagesOf(command, step)
  const missing = messages
    .flatMap((line) => MISSING_PROGRAM.flatMap((pattern) => pattern.exec(line)?.[1] ?? []))
    .find((name) => isLacking(name, folder))
  if (missing !== undefined) {
    const what = existsSync(resolve(folder, missing)) ? `the interpreter of ${missing}` : missing
    return {
      result: 'unmarkable',
      why: `this machine lacks ${what}. If that name is wrong, correct the ${step} command. If not, the teacher must install it`,
    }
  }
  const lacking =
    CANNOT_FORK.exec(messages.join('\n')) ??
    OVER_QUOTA.exec(output) ??
    ([folder, homedir()].some(isDiskFull) ? DISK_FULL.exec(output) : null) ??
    (step === 'build' ? NO_NETWORK.exec(output) : null)
  if (lacking !== null) return { result: 'unmarkable', why: `the ${step} command lacks disk space, processes or a network: ${lacking[0]}` }
  return signal === 'SIGKILL' || code === KILLED_CODE || CHILD_KILLED.test(output)
    ? { result: 'disturbed', why: `the ${step} command was killed, perhaps because the machine lacks memory` }
    : null
}

/** Returns the lines in which a shell may say why the command failed. */
function shellMessagesOf({ code, output }: FailedCommand, step: 'build' | 'run'): string[] {
  const lines = output.trimEnd().split('\n')
  if (CANNOT_START_CODES.includes(code) || MAKE_CANNOT_START.test(output)) return lines
  // A node that wrote more after the shell's message did start, and failed for another reason.
  return (step === 'run' ? lines.slice(-1) : lines).filter((line) => SHELL_MESSAGE.test(line))
}

function isDiskFull(folder: string): boolean {
  if (!existsSync(folder)) return false
  const { bavail, bsize, files, ffree } = statfsSync(folder)
  return bavail * bsize < MIN_FREE_BYTES || (files > 0 && ffree < MIN_FREE_FILES)
}

/** A path in the submission that leads nowhere is the student's mistake, and so is a file of theirs that is named without `./`. */
function isLacking(name: string, folder: string): boolean {
  const path = resolve(folder, name)
  if (isAbsolute(name) && !name.startsWith(folder)) return !existsSync(name)
  if (name.includes('/')) return existsSync(path)
  const isInstalled = (process.env.PATH ?? '').split(delimiter).some((entry) => isExecutableFile(join(entry, name)))
  return !isInstalled && !existsSync(path)
}
