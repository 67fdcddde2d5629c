/** `node:diagnostics_channel` in a realm. Node's channels are shared by name, so a node would hear other nodes, and its own past lives. */
import type { Channel, ChannelListener } from 'node:diagnostics_channel'

const TRACE_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error']

export function diagnosticsFunctions(): object {
  const real = process.getBuiltinModule('node:diagnostics_channel')
  const channels = new Map<string | symbol, Channel>()
  function channel(name: string | symbol): Channel {
    return channels.getOrInsertComputed(name, () => Object.assign(real.channel(Symbol()), { name }))
  }
  const channelsOf = (name: string): object => Object.fromEntries(TRACE_EVENTS.map((event) => [event, channel(`tracing:${name}:${event}`)]))
  return {
    channel,
    hasSubscribers: (name: string) => channel(name).hasSubscribers,
    subscribe: (name: string, listener: ChannelListener) => channel(name).subscribe(listener),
    unsubscribe: (name: string, listener: ChannelListener) => channel(name).unsubscribe(listener),
    tracingChannel: (given: string | object) => real.tracingChannel((typeof given === 'string' ? channelsOf(given) : given) as never),
  }
}
