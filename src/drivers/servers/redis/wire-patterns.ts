/** Patterns in RESP, the protocol of Redis. A command is an array of bulk strings, of which the first is its name. */
import type { WirePatterns } from '../types.ts'

const COMMAND_NAME = /\*\d+\r\n\$\d+\r\n([a-z]+)\r\n/gi
const ROUTINE = /^(?:ping|echo|time|info|role|dbsize|auth|hello|select|client|command|config|script|readonly|reset|quit)$/i
const AWAITS_JOBS = /^(?:b[lrz]m?(?:pop|move)\w*|xread\w*|[ps]?subscribe)$/i
/** A simple error, or the null array with which EXEC says that a watched key has changed. */
const REFUSAL = /(?:^|\r\n)(?:-[A-Z]+ |\*-1\r\n)/

function commandsOf(request: string): readonly string[] {
  return Array.from(request.matchAll(COMMAND_NAME), ([, name = '']) => name)
}

export const redisWirePatterns: WirePatterns = {
  isRoutine(request) {
    const commands = commandsOf(request)
    // An inline command is a plain line.
    return commands.length === 0 ? ROUTINE.test(request.split(/\s/, 1)[0] ?? '') : commands.every((name) => ROUTINE.test(name))
  },
  awaitsJobs: (request) => commandsOf(request).some((name) => AWAITS_JOBS.test(name)),
  outcomeOf(reply) {
    if (REFUSAL.test(reply)) return 'refused'
    return reply.endsWith('+QUEUED\r\n') ? null : 'confirmed'
  },
}
