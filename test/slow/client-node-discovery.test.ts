import { test } from 'vitest'
import { findsNewcomers } from '../lab/run/node-discovery-scenario.ts'

test('a client of Dynamo mode finds nodes that came after it', () => findsNewcomers('dynamo', ['n1', 'n2', 'n3'], ['n4', 'n5', 'n6']))
