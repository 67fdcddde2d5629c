/** The rules for what one node tells clients of their writes and membership changes: "certainly not" and "done" are both true. */
import type { Membership } from '../modes/raft/membership.ts'
import type { ChangeQuestion } from '../modes/raft/messages.ts'
import { Violation } from './monitor.ts'
import type { MemberRules } from './raft-members.ts'
import type { RaftStep } from './raft-step.ts'

export class AnswerRules {
  readonly #members: MemberRules
  /** By client, request and attempt. Both fates outlast a restart, as the copies in the network do. */
  readonly #attempts = new Map<string, 'appended' | 'refused'>()

  constructor(members: MemberRules) {
    this.#members = members
  }

  stepped(step: RaftStep): void {
    if (step.after.role === 'leader') this.#appends(step)
    for (const { peer, message } of step.said) {
      if (message.type === 'refusal' && message.definite) this.#decides(step, `${peer} ${message.request} ${message.attempt}`, 'refused')
      if (message.type === 'change-reply' && message.state === 'done') this.#saysDone(step, message.request)
    }
  }

  #appends(step: RaftStep): void {
    for (const { term, command } of step.appended) {
      if (term !== step.after.term || command.kind !== 'write') continue
      const attempts = step.heard.flatMap(({ peer, message }) =>
        message.type === 'write' && message.session === command.session ? [`${peer} ${message.request} ${message.attempt}`] : [],
      )
      // Of several attempts in one step, the entry does not say which one it came from.
      const [attempt, other] = new Set(attempts)
      if (attempt !== undefined && other === undefined) this.#decides(step, attempt, 'appended')
    }
  }

  #decides({ id }: RaftStep, attempt: string, fate: 'appended' | 'refused'): void {
    if ((this.#attempts.get(attempt) ?? fate) !== fate) {
      throw new Violation('refused for certain', `${id} has a write in its log, and told the client that it certainly did not happen`)
    }
    this.#attempts.set(attempt, fate)
  }

  #saysDone({ id, heard, after, before, log }: RaftStep, request: string): void {
    const ask = heard.find(({ message }) => message.type === 'change' && message.request === request)?.message
    if (ask?.type !== 'change' || ask.f === 'transfer') return
    const committed = [before?.commit ?? 0, after.commit].map((index) =>
      this.#members.inForce(log.entries[index - 1] ?? { membership: null }),
    )
    if (committed.some((membership) => fulfils(membership, ask))) return
    throw new Violation('membership', `${id} says that ${ask.f} ${ask.node} is done, but it has committed ${committed[1]?.words}`)
  }
}

function fulfils(membership: Membership, { f, node, standby }: ChangeQuestion): boolean {
  if (membership.isJoint) return false
  if (f === 'leave' || f === 'remove') return !membership.has(node)
  return membership.voters.includes(node) || (standby && membership.standbys.includes(node))
}
