"""The generated gRPC definitions."""
