import { expect, it } from 'vitest'
import { benchDatagramRelay } from '../../../src/bench/relay/datagram-relay-delay.ts'
import { benchTcpRelay } from '../../../src/bench/relay/tcp-relay-overhead.ts'

it.runIf(process.platform === 'linux')('compares the TCP relay with a bare pipe and a direct connection, under three loads', async () => {
  const lines: string[] = []
  await benchTcpRelay((line) => lines.push(line), { rounds: 1, sliceMs: 20 })
  expect(lines.filter((line) => /: \d+\.\d\d of the pipe .*, \d+\.\d\d of direct$/.test(line))).toHaveLength(3)
})

it.runIf(process.platform === 'linux')('gives the delay that the relay adds to a datagram, for a bound and an unbound sender', async () => {
  const lines: string[] = []
  await benchDatagramRelay((line) => lines.push(line), { rounds: 1, sliceMs: 20 })
  expect(lines.filter((line) => /adds -?\d+ µs/.test(line))).toHaveLength(2)
})
