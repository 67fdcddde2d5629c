/** A cheap imitation of the recovery phase, on the fast engine. If it gets stuck, the simulator runs the real one. */

import { isFailure } from '../../protocol/abandoned-result.ts'
import type { Random } from '../../protocol/random.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import type { RunRules } from '../engine/run-rules.ts'
import { NEVER, type Packet } from '../engine/types.ts'
import { mayWait, mustAnswer } from '../operation-rules.ts'
import { RECOVERY_US } from '../recovery-wait.ts'
import { HEALED } from './network.ts'
import type { RequestKind } from './requests.ts'
import type { GuidedRun } from './run.ts'

/** Limit on the steps of one wait, for a protocol whose messages never end. */
const MAX_WAIT_STEPS = 20_000
/** The timeouts of the attempts at one operation. Together they are about as long as the real phase waits. */
const TIMEOUTS_US = [1, 1, 2, 2, 4, 8, 8].map((seconds) => seconds * SECOND)
const FIRST_POLL_US = 50 * MS

/** Delivers every ready message, and fires the timers in order. Returns whether `isDone` held within this time. */
export function runUntil(run: GuidedRun, withinUs: number, isDone: () => boolean = () => false): boolean {
  const { cluster, network } = run.state
  const deadlineUs = cluster.nowUs + withinUs
  for (let steps = 0; steps < MAX_WAIT_STEPS && !run.isOver; steps++) {
    if (network.ready.length > 0) run.deliver(network.ready.shift() as Packet)
    else if (isDone() || cluster.nowUs >= deadlineUs || !run.fireNext()) break
  }
  return isDone()
}

/** Repeats an operation until it succeeds. Returns whether it did, may wait, or was at least refused at the end. */
export function completeOperation(run: GuidedRun, kind: RequestKind, random: Random): boolean {
  const { engine, scope } = run
  const isIdle = (client: number): boolean => engine.process(client).invocation === null
  if (scope.clients.length === 0 || !runUntil(run, RECOVERY_US, () => scope.clients.some(isIdle))) return true
  const client = random.pick(scope.clients.filter(isIdle))
  let isAnswered = false
  for (const timeoutUs of TIMEOUTS_US) {
    const request = scope.requests.draw(client, kind, random)
    run.invoke(client, request, timeoutUs)
    // The client gives up in a step of its own, which can come just after its timeout.
    if (!runUntil(run, 2 * timeoutUs, () => isIdle(client))) return false
    let mark = engine.cluster.lastMark
    while (mark !== null && mark.invocation.input.to !== client) mark = mark.previous
    if (mark?.result?.ok === true || mayWait(engine.setup.program, request.f)) return true
    isAnswered = isFailure(mark?.result)
    if (mark?.result) runUntil(run, FIRST_POLL_US)
  }
  return isAnswered
}

/** Ends all faults, except that the nodes in `down` are killed or stay down. Returns the rule of liveness that seems broken, or null. */
export function recover(run: GuidedRun, rules: RunRules, down: readonly number[], random: Random): string | null {
  const { engine, scope } = run
  const { program } = engine.setup
  const { client = {}, recovers, progress } = program.definition
  endFaults(run, down)
  const mustAnswerAll = down.length === 0 && !('kind' in client) && client.delivery === 'at-least-once'
  const inFlight = scope.clients
    .flatMap((each) => engine.process(each).invocation ?? [])
    .filter(({ request }) => request.via === undefined && !mayWait(program, request.f))
  const required = mustAnswer(program).filter((f) => down.length === 0 || progress?.except?.includes(f) !== true)
  const kinds: RequestKind[] = ['read', 'write', ...required.map((f) => ({ f }))]
  const serves = kinds.every((kind) => completeOperation(run, kind, random))
  const hasEnded = (): boolean => inFlight.every((invocation) => engine.process(invocation.input.to).invocation !== invocation)
  if (recovers !== false && (!serves || (mustAnswerAll && !runUntil(run, RECOVERY_US / 4, hasEnded)))) return 'recovers'
  if (down.length > 0) return null
  for (let waitUs = FIRST_POLL_US; ; waitUs *= 2) {
    const broken = engine.rules.brokenEndRule() ?? rules.brokenGuarantee('liveness')
    if (broken === null || waitUs > RECOVERY_US / 2) return broken
    runUntil(run, waitUs)
  }
}

function endFaults(run: GuidedRun, down: readonly number[]): void {
  const { network } = run.state
  network.faults = HEALED
  run.state.faultsUntilUs = NEVER
  // As after any schedule, the pending messages are lost if they may be.
  network.ready = run.scope.faults.loss ? [] : [...network.held, ...network.ready]
  network.held = []
  run.endDrift()
  for (const server of run.scope.servers) {
    run.lie(server, null)
    if (!down.includes(server)) run.restart(server)
    else if (run.engine.process(server).isUp) run.crash(server, 'kill')
  }
}
