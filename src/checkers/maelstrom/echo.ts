/** The checker of the echo workload. Every request must bring its value back, so one timeout or error of a running node makes the run invalid. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { canonicalKey, isObject, type Json } from '../../util/exact-json.ts'
import { plural } from '../../util/plural.ts'
import type { WorkloadChecker } from './types.ts'
import { argumentOf, finding, nodeOf, resultOf, showJson, whereAndWhen, workloadOperations } from './workload-operations.ts'

/** The result of a successful echo is the whole body of the reply. */
function echoedBy(operation: HistoryOperation): Json {
  const reply = resultOf(operation)
  return isObject(reply) ? (reply.echo ?? null) : null
}

export const checkEcho: WorkloadChecker = (history, { outages = [] }) => {
  const { operations, judge } = workloadOperations(history)
  const isExcused = (echo: HistoryOperation): boolean => {
    const endNs = echo.completion?.time ?? Number.POSITIVE_INFINITY
    const ofNode = outages.filter(({ nodes }) => nodes.includes(nodeOf(echo)))
    return echo.outcome !== 'ok' && ofNode.some(({ fromNs, toNs }) => fromNs <= endNs && echo.invoke.time < toNs)
  }
  // In a running lab, a request without a completion may still be answered.
  const ended = operations.filter((echo) => echo.completion !== null && !isExcused(echo))
  const wrong = ended.filter((echo) => echo.outcome !== 'ok' || canonicalKey(echoedBy(echo)) !== canonicalKey(argumentOf(echo)))
  const errors = wrong.map((echo) => ['Expected a message with :echo', argumentOf(echo), 'But received', resultOf(echo)])
  const answered = wrong.find(({ completion }) => completion?.error !== 'net-timeout')
  const first = answered ?? wrong[0]
  if (first === undefined)
    return { verdict: judge('valid', `${plural(ended.length, 'echo', 'echoes')} came back unchanged`), gaps: [], results: { errors } }
  const outcome =
    first.outcome === 'ok' ? `came back as ${showJson(echoedBy(first))}` : `ended with ${first.completion?.error ?? 'an error'}`
  const why = `the echo of ${showJson(argumentOf(first))} ${whereAndWhen(first)} ${outcome}; ${wrong.length} of ${ended.length} went wrong`
  const verdict = judge('invalid', { ...finding(why, first), ...(answered === undefined && { missed: true }) })
  return { verdict, gaps: [], results: { errors } }
}
