/** Syntax and help of `exec`, which only modes with real servers have. */
import type { Mode } from '../../protocol/mode.ts'
import { type CommandDefinition, inGroup } from './command-definition.ts'

const DEFAULT_TIMEOUT_MS = 30_000
const MAX_TIMEOUT_MS = 3_600_000

const EXEC: readonly CommandDefinition[] = inGroup('lab', [
  {
    name: 'exec',
    effect: 'action',
    isHostWork: true,
    usage: ['exec [as=C] [timeout=T] SHELL-LINE'],
    help: "runs the rest of the line in a shell that has the servers' addresses, and shows the output",
    examples: ['exec printenv', "exec as=c1 timeout=5s psql -Atc 'select count(*) from orders'"],
    args: [{ kind: 'value' }],
    options: [
      { name: 'as', kind: 'client', help: 'network faults of this client also apply to the program; c0 by default' },
      { name: 'timeout', kind: 'duration', min: 1, max: MAX_TIMEOUT_MS, help: 'the program is killed after this time; 30s by default' },
    ],
    parse: (cursor) => ({
      name: 'exec',
      script: cursor.word('a shell line'),
      client: cursor.text('as') ?? null,
      timeoutMs: cursor.number('timeout') ?? DEFAULT_TIMEOUT_MS,
    }),
  },
])

export function execCommands({ faults }: Mode): readonly CommandDefinition[] {
  return faults?.transport === 'tcp' ? EXEC : []
}

export function execRefusal({ name }: Mode): string {
  return `exec does not work in ${name} mode: a program can connect only to real servers, as in etcd, redis or postgres mode`
}
