import { test } from 'vitest'
import { findsNewcomers } from '../../lab/run/node-discovery-scenario.ts'

test('a Dynamo client discovers nodes that joined after it started', () => findsNewcomers('dynamo', ['n1', 'n2', 'n3'], ['n4', 'n5', 'n6']))
