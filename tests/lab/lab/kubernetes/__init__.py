"""A real control plane of Kubernetes, with stand-ins for what runs on its workers."""
