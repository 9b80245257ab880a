"""The policy: it reads two digits, and answers with a number from 0 to 18."""

import torch
from torch import Tensor, nn
from torch.distributions import Categorical

DIGITS = 10

torch.set_num_threads(1)


class Policy(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.layers = nn.Sequential(
            nn.Embedding(DIGITS, 16), nn.Flatten(-2), nn.Linear(32, 128), nn.Tanh(), nn.Linear(128, 2 * DIGITS - 1)
        )

    def forward(self, prompts: Tensor) -> Categorical:
        return Categorical(logits=self.layers(prompts))
