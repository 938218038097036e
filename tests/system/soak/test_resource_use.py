"""The flatness rule of the soak test, on generated series of 30 minutes."""

import os

import pytest

from resource_use import Sample, sample, trend


def is_flat(resource, value_at, pid_at=lambda _: 1):
    samples = [Sample(t, "payment", pid_at(t), 0, 0, 0)._replace(**{resource: value_at(t)}) for t in range(0, 1800, 2)]
    return trend(samples, resource).flat


def test_noise_and_peaks_are_flat():
    assert is_flat("memory_kib", lambda t: 20_000 + t * 7919 % 1000 + (50_000 if t > 1700 else 0))


def test_leak_of_one_kib_per_second_is_not_flat():
    assert not is_flat("memory_kib", lambda t: 200_000 + t * 7919 % 1000 + t)


@pytest.mark.parametrize("resource", ["threads", "descriptors"])
def test_leak_at_every_other_fault_is_not_flat(resource):
    assert not is_flat(resource, lambda t: 30 + t // 240)


def test_restarts_do_not_hide_a_leak():
    assert not is_flat("memory_kib", lambda t: 100 * (t % 600), pid_at=lambda t: t // 600)


def test_sample_counts_new_memory_and_descriptors():
    before = sample(0, "test", os.getpid())
    with open("/dev/zero", "rb") as zeros:
        data = zeros.read(16 << 20)
        after = sample(1, "test", os.getpid())
    assert after.memory_kib - before.memory_kib > len(data) / 2048
    assert after.descriptors == before.descriptors + 1
