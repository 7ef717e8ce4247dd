"""Predictions and quiz questions, whose answers are computed by the simulator."""
