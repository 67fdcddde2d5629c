/** Measures the delay that the relay adds to a datagram between real servers, beside a plain socket. */
import { TcpRelay } from '../../network/tcp/tcp-relay.ts'
import { RunClock } from '../../util/io/run-clock.ts'
import { measureInterleaved, median } from '../measurement/interleaved-rounds.ts'
import { callWorker, startWorker } from './worker-handles.ts'

const PREFERRED_PORT = 17_000

export async function benchDatagramRelay(print: (line: string) => void, { rounds, sliceMs } = { rounds: 5, sliceMs: 100 }): Promise<void> {
  const clock = new RunClock()
  const relay = await TcpRelay.open({ seed: 'bench', carriesDatagrams: true, nowMs: () => clock.nowNs() / 1e6 })
  const worker = startWorker('udp-traffic')
  try {
    const { addresses } = relay
    const port = await addresses.freePort(PREFERRED_PORT)
    for (const id of ['n1', 'n2']) relay.addMember(id, [port])
    // The worker's sockets belong to this process.
    relay.setProcess('n1', process.pid)
    await callWorker(worker, { type: 'listen', host: addresses.real('n2'), port })
    const roundTrip = (from: string, host: string) => async (): Promise<number> => {
      const ms = await callWorker<number>(worker, { type: 'run', from, host, port, ms: sliceMs })
      await relay.trace()
      return ms * 1000
    }
    const sides = [
      roundTrip(addresses.real('n1'), addresses.real('n2')),
      roundTrip(addresses.real('n1'), addresses.front('n2')),
      roundTrip('0.0.0.0', addresses.front('n2')),
    ]
    // The first round warms up the compiler, and is discarded.
    await measureInterleaved(1, sides, 1)
    const [plain = [], bound = [], unbound = []] = await measureInterleaved(rounds, sides)
    print(`relay     UDP round trips of 100 B, one at a time: ${Math.round(median(plain))} µs between plain sockets`)
    for (const [sender, roundTripsUs] of Object.entries({ bound, unbound })) {
      const addedUs = (median(roundTripsUs) - median(plain)) / 2
      print(`          ${sender} sender: ${Math.round(median(roundTripsUs))} µs, so the relay adds ${Math.round(addedUs)} µs to a datagram`)
    }
  } finally {
    await worker.terminate()
    await relay.close()
  }
}
