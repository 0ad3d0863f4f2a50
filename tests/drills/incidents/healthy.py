"""Clusters with which nothing is wrong."""
from incident import incident

ALL = ("init", "kubeadm", "http-port", "chart")


@incident(None, layouts=ALL)
def idle(checkup):
    """As it was founded."""


@incident(None, layouts=ALL[:3], server="go")
def idle_go(checkup):
    """As it was founded."""
