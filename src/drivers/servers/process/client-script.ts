/** Runs the shell line of `exec` as a client of the servers. */
import type { TcpRelay } from '../../../network/tcp/tcp-relay.ts'
import type { ScriptExit, ScriptRequest } from '../../driver.ts'
import { withClientWrappers } from './client-wrappers.ts'
import { MAX_OUTPUT_CHARACTERS, type ProgramRunner } from './program-runner.ts'

/** The least that is dropped from the start of a cut output, so that no part of a password is left there. */
const MIN_DROPPED_CHARACTERS = 64

/** Resolves when the shell and all its descendants have ended. */
export async function runClientScript(
  runner: ProgramRunner,
  relay: Pick<TcpRelay, 'addClientProcess'>,
  { script, client, cwd, variables, passEnv, signal, onStdout }: ScriptRequest,
  environment: Readonly<Record<string, string>>,
): Promise<ScriptExit> {
  const env = { ...variables, ...withClientWrappers(environment, runner.wrapperFolder) }
  // One pipe for both streams keeps their lines in the order in which they were written.
  const line = onStdout === undefined ? `exec 2>&1; ${script}` : script
  const command = { argv: ['/bin/sh', '-c', line, 'sh'], cwd, env, passEnv }
  const program = await runner.start(client, command, { isClient: true, ...(onStdout && { onStdout }), isWanted: () => !signal.aborted })
  const forget = relay.addClientProcess(client, program.pid)
  const kill = (): void => void program.tree.kill()
  signal.addEventListener('abort', kill, { once: true })
  if (signal.aborted) kill()
  const exit = await program.exited
  forget()
  signal.removeEventListener('abort', kill)
  return { code: exit.code, signal: exit.signal, output: markCut(exit.output) }
}

function markCut(output: string): string {
  if (output.length < MAX_OUTPUT_CHARACTERS) return output
  const rest = output.slice(MIN_DROPPED_CHARACTERS)
  return `(earlier output is left out)\n${rest.replace(/^.*\n(?=.)/, '')}`
}
