/** Finds the file and line of the handler that an event calls. */
import type { Id, Role } from '../protocol/public/types.ts'
import { SourceIndex } from '../sim/schedule/source-index.ts'
import { RESERVED_HANDLERS } from '../user-protocol/definition-check.ts'
import type { ProcessEvent } from '../user-protocol/process-state.ts'
import { RESEND_TIMER } from '../user-protocol/resend-timer.ts'
import { isClientId, type Program, roleOf } from '../user-protocol/resolved-definition.ts'
import { kindOfMessage } from '../user-protocol/transport/messages.ts'

/** Has no source if the role lacks the handler, or is the default client. */
export function sourceOfHandler(program: Program, id: Id, event: ProcessEvent): { readonly source?: string } {
  const role = roleOf(program, id)
  const isDefaultClient = isClientId(id) && role !== program.definition.client
  const handler = role === undefined || isDefaultClient ? undefined : handlerOf(program, role, event)
  if (role === undefined || typeof handler !== 'function') return {}
  const index = program.file === undefined ? SourceIndex.of([program.name]) : null
  const locate = (target: CallableFunction): string | undefined => (index === null ? program.locate(target) : index.locate(target))
  const own = locate(handler)
  // Handlers that a function wraps all have the wrapper's line. The line that names the message's handler says more.
  const isWrapped = (): boolean =>
    own === undefined ||
    Object.values(role.handlers).some((other) => other !== handler && typeof other === 'function' && locate(other) === own)
  const type = event.kind === 'message' && isWrapped() ? event.message.type : null
  const source = (type === null ? undefined : index === null ? program.locate([type]) : index.locateWrapped(type)) ?? own
  return source === undefined ? {} : { source }
}

function handlerOf({ definition }: Program, role: Role, event: ProcessEvent): unknown {
  const handlers = role.handlers as Readonly<Record<string, unknown>> & { readonly timers?: Readonly<Record<string, unknown>> }
  switch (event.kind) {
    case 'start':
      return role.holdsObject ? handlers.create : handlers.start
    case 'invoke':
      return handlers.request
    case 'action':
      return definition.actions?.[event.name]?.run
    case 'timer':
      return event.name === RESEND_TIMER ? handlers.request : handlers.timers?.[event.name]
    case 'message': {
      const { type } = event.message
      if (type === '$request') return handlers.request
      if (role.holdsObject) {
        const byKind = { own: handlers.receive, call: handlers.serve, connect: handlers.accept, reply: undefined, connection: undefined }
        return byKind[kindOfMessage(definition, event.message)]
      }
      return Object.hasOwn(handlers, type) && !RESERVED_HANDLERS.includes(type) ? handlers[type] : undefined
    }
  }
}
