"""Answers a pair of digits with the most likely sum of a trained policy."""

import os

import peers
import torch
from policy import Policy

policy = Policy()
policy.load_state_dict(torch.load(os.environ["SURESTATE_DATA_MODEL"])["policy"])
peers.server(lambda digits: policy(torch.tensor(digits)).mode.item()).serve_forever()
