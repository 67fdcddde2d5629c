import { test } from 'vitest'
import { findsNewcomers } from './node-discovery-scenario.ts'

test('a client of Raft mode finds nodes that came after it', () => findsNewcomers('raft', ['n1'], ['n2', 'n3']))
