"""The reward server: a right sum earns 1."""

import peers

peers.server(lambda samples: [float(a + b == answer) for a, b, answer in samples]).serve_forever()
