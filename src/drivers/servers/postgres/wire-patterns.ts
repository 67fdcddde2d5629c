/** Patterns in PostgreSQL's frontend/backend protocol, version 3 ("Message Formats" in its manual). */
import type { WirePatterns } from '../types.ts'

/** The startup message, which begins with its length, and the messages for a password, Sync and Terminate. */
const SESSION_MESSAGE = /^[\0pSX]/
/** The text of a Query message, or of a Parse message after the statement's name. */
const STATEMENT = /^(?:Q.{4}|P.{4}[^\0]*\0)([^\0]*)/s
const COMMENT = /--.*|\/\*.*?\*\//g
const ROUTINE_SQL =
  /^(?:|(?:begin|commit|rollback|set|show|reset|discard)\b.*|select\s+(?:[\d +]+|true|'\w*'|current_\w+|(?:now|version|pg_\w+|current_\w+)\(\))(?:\s*as\s+\S+)?)$/is
const AWAITS_JOBS = /\blisten\s|\bskip\s+locked\b/i
/** ErrorResponse by its untranslated severity, or the CommandComplete of a rollback, which also answers the COMMIT of a failed transaction. */
const REFUSAL = /\0V(?:ERROR|FATAL|PANIC)\0|C\0\0\0\rROLLBACK\0/
/** ReadyForQuery outside a transaction. */
const IDLE = 'Z\0\0\0\x05I'

export const postgresWirePatterns: WirePatterns = {
  isRoutine(request) {
    if (SESSION_MESSAGE.test(request)) return true
    const statements = STATEMENT.exec(request)?.[1]?.replace(COMMENT, '').split(';')
    return statements?.every((sql) => ROUTINE_SQL.test(sql.trim())) === true
  },
  // The byte before the statement is part of a length, and may be a letter.
  awaitsJobs: (request) => AWAITS_JOBS.test(STATEMENT.exec(request)?.[1] ?? ''),
  outcomeOf(reply) {
    if (REFUSAL.test(reply)) return 'refused'
    return reply.includes(IDLE) ? 'confirmed' : null
  },
}
