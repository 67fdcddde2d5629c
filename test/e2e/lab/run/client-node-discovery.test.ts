import { test } from 'vitest'
import { findsNewcomers } from '../../../lab/run/node-discovery-scenario.ts'

test('a Raft client discovers nodes that were added after it started', () => findsNewcomers('raft', ['n1'], ['n2', 'n3']))
